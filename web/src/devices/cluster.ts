// The devices of the cluster, as the node reports them while they change.
import { computed, signal } from '@preact/signals';
import { type Coded, paired } from '../coded.ts';
import { type Models, models } from '../models/models.ts';
import { change, watch } from '../node.ts';
import { seen } from '../visible.ts';
import { type Device, deviceTypes, type Holding, isHere, type Skill } from './device.ts';

/** A member as GET /murmur/peers lists it; only what the page shows. */
interface Member {
  name: string;
  display_name?: string;
  named?: boolean;
  renamable?: boolean;
  device_type?: string;
  memory_bytes?: number;
  state: string;
  self: boolean;
  model: string | null;
  parameters: number;
  gpu: boolean;
  decode_tokens_per_s: number;
  skills: Omit<Skill, 'script'>[];
  other_scripts?: Skill[];
  exam?: string;
  outvoted?: boolean;
  own_work_only?: boolean;
  prompts_withheld?: boolean;
  upgrade?: 'it' | 'this';
  outside?: boolean;
  answers?: number;
  stands_on?: Holding[];
  missing_bytes?: number;
  adds_coded?: Coded;
  could_add_coded?: Coded;
  copy_from?: string;
  lending?: {
    offer_bytes: number;
    lease: { head: string; layers: number; bytes: number } | null;
  } | null;
  load: { waiting: number; running: number } | null;
}

/** A device that wants to join; it shows the same digits. */
export interface JoinRequest {
  name: string;
  digits: string;
}

/** A device that is off or out of reach, so that it would miss a new key of the cluster. */
interface Absent {
  name: string;
  display_name: string;
  /** It has missed one. */
  locked_out: boolean;
}

interface Cluster {
  gossips: boolean;
  join_requests: JoinRequest[];
  members: Member[];
  away?: Member[];
  absent?: Absent[];
  gone: string[];
  answers?: number;
  troubles: string[];
  troubles_coded?: Coded[];
}

interface Health {
  status?: string;
  node: string;
  model: string;
  queue: { waiting: number; running: number };
  peers: { up: string[]; down: string[] };
}

const health = signal<Health | undefined>(undefined);
const members = signal(new Map<string, Member>());
/** Former members, which failed or left. */
const away = signal<Member[]>([]);
/** Names that were just given. Another member takes some seconds to report its new one. */
const newNames = signal(new Map<string, { display_name: string; named: boolean }>());
export const absent = signal<Absent[]>([]);
export const gossips = signal(true);
export const joinRequests = signal<JoinRequest[]>([]);
export const troubles = signal<Coded[]>([]);
/** How many answers the devices have written for this node's users. */
export const allAnswers = signal(0);
export const isLost = signal(false);

function fromMember(reported: Member): Device {
  const member = { ...reported, ...newNames.value.get(reported.name) };
  const own = member.self ? health.value : undefined;
  const lease = member.lending?.lease;
  return {
    id: member.name,
    name: member.display_name || member.name,
    isNamedByOwner: member.named ?? false,
    canBeRenamed: member.renamable ?? false,
    type: deviceTypes.find((it) => it === member.device_type) ?? 'unknown',
    memoryBytes: member.memory_bytes ?? 0,
    state: member.state,
    isOwn: member.self,
    model: own?.status === 'no_model' ? '' : own?.model || member.model || '',
    parameters: member.parameters,
    onGpu: member.gpu,
    speed: member.decode_tokens_per_s,
    standsOn: member.stands_on ?? [],
    missingBytes: member.missing_bytes ?? 0,
    offerBytes: member.lending?.offer_bytes,
    lease: lease ? { ...lease, member: lease.head } : undefined,
    skills: [
      ...member.skills.map((it) => ({ ...it, script: 'latin' })),
      ...(member.other_scripts ?? []),
    ],
    exam: member.exam ?? '',
    isOutvoted: member.outvoted ?? false,
    doesOwnWorkOnly: member.own_work_only ?? false,
    getsNoPrompts: member.prompts_withheld === true && !member.upgrade && !member.outside,
    upgrade: member.upgrade,
    isOutside: member.outside ?? false,
    needsConsent: member.outside === true && member.prompts_withheld === true,
    adds: member.adds_coded,
    couldAdd: member.could_add_coded,
    copyFrom: member.copy_from,
    answers: member.answers ?? 0,
    running: own?.queue.running ?? member.load?.running ?? 0,
    waiting: own?.queue.waiting ?? member.load?.waiting ?? 0,
  };
}

/** Returns the devices of a node that does not gossip: itself and those that its owner named. */
function fromHealth({ node, peers }: Health): Device[] {
  const unknown = {
    model: '',
    parameters: 0,
    gpu: false,
    decode_tokens_per_s: 0,
    skills: [],
    load: null,
  };
  const memory_bytes = models.value.memory_bytes;
  const others = (names: string[], state: string) =>
    names.map((name) => ({
      ...fromMember({ ...unknown, name, state, self: false }),
      model: undefined,
    }));
  return [
    fromMember({ ...unknown, name: node, state: 'up', self: true, memory_bytes }),
    ...others(peers.up, 'up'),
    ...others(peers.down, 'down'),
  ];
}

/** This device, then the others that are here, then the rest; each by name. */
export const devices = computed<Device[]>(() => {
  if (members.value.size === 0 && health.value) return fromHealth(health.value);
  const former = away.value.filter((it) => !members.value.has(it.name));
  const rank = (it: Device) => (it.isOwn ? 0 : isHere(it) ? 1 : 2);
  return [...members.value.values(), ...former]
    .map(fromMember)
    .sort(
      (a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name, undefined, { numeric: true }),
    );
});

export const hasOthers = computed(() => devices.value.length > 1);

/** What this device's model needs elsewhere, if it does not run on this device alone. */
export const dependsOn = computed(() => {
  const own = devices.value.find((it) => it.isOwn);
  if (own?.isOutside) return 'server';
  return own && own.standsOn.length > 1 ? 'lenders' : undefined;
});

/** As JSON, so that views that show only names are not drawn again at each change of a load. */
const namesJson = computed(() =>
  JSON.stringify([
    ...absent.value.map((it) => [it.name, it.display_name]),
    ...devices.value.map((it) => [it.id, it.name]),
  ]),
);
const names = computed(() => new Map(JSON.parse(namesJson.value) as [string, string][]));

/** Returns the name for people of a member. One that is not known keeps its name in the API. */
export const nameOf = (id: string) => names.value.get(id) ?? id;
export const ownName = computed(() => nameOf(health.value?.node ?? ''));

const newNameMs = 15_000;

/** Gives a member a name for people; "" gives it its own back. Requires isLocal. */
export async function rename(member: string, wanted: string) {
  const reply = await change('/murmur/rename', { member, display_name: wanted });
  const given = {
    display_name: (reply as { display_name: string }).display_name,
    named: wanted !== '',
  };
  newNames.value = new Map(newNames.value).set(member, given);
  const forget = () =>
    (newNames.value = new Map([...newNames.value].filter(([, it]) => it !== given)));
  setTimeout(forget, newNameMs);
}

/** Takes an event. The first `cluster` event of a connection has all members; others, changes. */
function take(name: string, data: string, isFirst: boolean) {
  if (name === 'health') {
    health.value = JSON.parse(data) as Health;
  } else if (name === 'models') {
    models.value = JSON.parse(data) as Models;
  } else if (name === 'cluster') {
    const news = JSON.parse(data) as Cluster;
    const next = new Map(isFirst ? [] : members.value);
    for (const member of news.members) next.set(member.name, member);
    for (const gone of news.gone) next.delete(gone);
    members.value = next;
    gossips.value = news.gossips;
    away.value = news.away ?? [];
    absent.value = news.absent ?? [];
    allAnswers.value = news.answers ?? 0;
    troubles.value = paired(news.troubles, news.troubles_coded);
    joinRequests.value = news.join_requests;
  }
}

/**
 * Follows the cluster while the page can be seen. A browser has six connections to a node for all
 * its tabs together, and questions need them, too.
 */
export async function follow() {
  for (let pause = 500; ; pause = Math.min(pause * 2, 10_000)) {
    await seen();
    const abort = new AbortController();
    const stop = () => document.hidden && abort.abort();
    document.addEventListener('visibilitychange', stop, { signal: abort.signal });
    let isFirst = true;
    try {
      for await (const { name, data } of watch(abort.signal)) {
        isLost.value = false;
        pause = 500;
        take(name, data, isFirst);
        if (name === 'cluster') isFirst = false;
      }
    } catch {
      // The node was stopped, or this device slept.
    }
    if (abort.signal.aborted) continue;
    abort.abort(); // ends the listener
    isLost.value = true;
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}
