// The devices of the cluster, as the node reports them while they change.
import { computed, signal } from '@preact/signals';
import { type Models, models } from '../models/models.ts';
import { watch } from '../node.ts';
import { seen } from '../visible.ts';

export interface Skill {
  kind: string;
  accuracy: number;
  checked: number; // how many answers the accuracy rests on
}

/** A member as GET /murmur/peers lists it; only what the page shows. */
interface Member {
  name: string;
  state: string;
  self: boolean;
  model: string;
  parameters: number;
  gpu: boolean;
  decode_tokens_per_s: number;
  skills: Skill[];
  load: { waiting: number; running: number } | null;
}

/** A device that wants to join; it shows the same digits. */
export interface JoinRequest {
  name: string;
  digits: string;
}

interface Cluster {
  gossips: boolean;
  join_requests: JoinRequest[];
  members: Member[];
  gone: string[];
  troubles: string[];
}

interface Health {
  node: string;
  model: string;
  queue: { waiting: number; running: number };
  peers: { up: string[]; down: string[] };
}

export interface Device {
  name: string;
  state: string;
  isOwn: boolean;
  model: string;
  onGpu: boolean;
  speed: number; // tokens per second; 0: unknown
  skills: Skill[];
  running: number;
  waiting: number;
}

const health = signal<Health | undefined>(undefined);
const members = signal(new Map<string, Member>());
export const gossips = signal(true);
export const joinRequests = signal<JoinRequest[]>([]);
export const troubles = signal<string[]>([]);
export const isLost = signal(false);
export const ownName = computed(() => health.value?.node ?? '');

function fromMember(member: Member): Device {
  const own = member.self ? health.value : undefined;
  return {
    name: member.name,
    state: member.state,
    isOwn: member.self,
    model: own?.model || member.model,
    onGpu: member.gpu,
    speed: member.decode_tokens_per_s,
    skills: member.skills,
    running: own?.queue.running ?? member.load?.running ?? 0,
    waiting: own?.queue.waiting ?? member.load?.waiting ?? 0,
  };
}

/** The devices of a node that does not gossip: itself and those that its owner named. */
function fromHealth({ node, model, queue, peers }: Health): Device[] {
  const unknown = { model: '', onGpu: false, speed: 0, skills: [], running: 0, waiting: 0 };
  const others = (names: string[], state: string) =>
    names.map((name) => ({ ...unknown, name, state, isOwn: false }));
  return [
    { ...unknown, name: node, state: 'up', isOwn: true, model, ...queue },
    ...others(peers.up, 'up'),
    ...others(peers.down, 'down'),
  ];
}

export const devices = computed<Device[]>(() => {
  const known = [...members.value.values()].map(fromMember);
  if (known.length === 0 && health.value) return fromHealth(health.value);
  return known.sort((a, b) => Number(b.isOwn) - Number(a.isOwn) || a.name.localeCompare(b.name));
});
/** Whether these are the models of `murmur demo`, which know only a few kinds of questions. */
export const isDemo = computed(() => {
  const sizes = [...members.value.values()].map((it) => it.parameters).filter((it) => it > 0);
  return sizes.length > 0 && Math.max(...sizes) < 10e6;
});
export const isHere = ({ state }: Device) => state === 'alive' || state === 'up';

function take(name: string, data: string) {
  if (name === 'health') {
    health.value = JSON.parse(data) as Health;
  } else if (name === 'models') {
    models.value = JSON.parse(data) as Models;
  } else if (name === 'cluster') {
    const news = JSON.parse(data) as Cluster;
    const next = new Map(members.value);
    for (const member of news.members) next.set(member.name, member);
    for (const gone of news.gone) next.delete(gone);
    members.value = next;
    gossips.value = news.gossips;
    troubles.value = news.troubles;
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
    try {
      for await (const { name, data } of watch(abort.signal)) {
        if (isLost.value) members.value = new Map();
        isLost.value = false;
        pause = 500;
        take(name, data);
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
