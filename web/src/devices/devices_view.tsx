import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { current } from '../chats.ts';
import { listed, words } from '../language.ts';
import { change, isLocal } from '../node.ts';
import { type Device, devices, gossips, isHere, troubles } from './cluster.ts';
import { Phone } from './phone.tsx';
import { type Activity, Picture } from './picture.tsx';

/** Returns what the devices do for the newest question of the chat that is shown. */
function activities(): Map<string, Activity> {
  const turn = current.value.turns.at(-1);
  if (!turn || turn.seconds !== undefined) return new Map();
  const pending = turn.answer.proposals.filter((it) => it.state === 'pending');
  return new Map(pending.map((it) => [it.node, it.text ? 'writes' : 'reads']));
}

function does({ running, waiting }: Device) {
  return running + waiting ? words.value.busy(running, waiting) : words.value.idle;
}

/** Devices that missed the last removal, because they were off or did not answer. */
const leftBehind = signal<string[]>([]);

/** Removes a device from the cluster, once that was confirmed. */
function Remove({ name }: { name: string }) {
  const w = words.value;
  const [asks, setAsks] = useState(false);
  const [problem, setProblem] = useState('');
  if (!asks) {
    return (
      <button class="quiet" aria-label={w.removeDevice(name)} onClick={() => setAsks(true)}>
        {w.removeIt}
      </button>
    );
  }
  const remove = async () => {
    try {
      const result = await change('/murmur/remove', { member: name });
      const { away, failures } = result as { away: string[]; failures: string[] };
      leftBehind.value = [...away, ...failures.map((it) => it.split(':')[0]!)];
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  return (
    <div class="sure">
      <p>{problem || w.removesForGood}</p>
      <button class="main" onClick={remove}>
        {w.removeDevice(name)}
      </button>
      <button onClick={() => setAsks(false)}>{w.cancel}</button>
    </div>
  );
}

function Card({ device }: { device: Device }) {
  const w = words.value;
  // With fewer than five answers, the figure is little more than a guess.
  const best = device.skills.find(({ accuracy, checked }) => accuracy >= 0.5 && checked >= 5);
  const model = device.model ? `${device.model}${device.onGpu ? `, ${w.onGpu}` : ''}` : w.noModel;
  return (
    <li class={`card ${isHere(device) ? '' : 'away'}`}>
      <h3>
        {device.name}
        {device.isOwn && <small> {w.thisDevice}</small>}
      </h3>
      <p>{model}</p>
      <dl>
        <dt>{w.queue}</dt>
        <dd>{isHere(device) ? does(device) : (w.states[device.state] ?? device.state)}</dd>
        {device.speed > 0 && <dt>{w.speed}</dt>}
        {device.speed > 0 && <dd>{w.perSecond(device.speed.toFixed(device.speed < 10 ? 1 : 0))}</dd>}
        {best && <dt>{w.goodAt}</dt>}
        {best && <dd>{w.kinds[best.kind] ?? best.kind}</dd>}
      </dl>
      {isLocal && gossips.value && !device.isOwn && device.state !== 'removed' && (
        <Remove name={device.name} />
      )}
    </li>
  );
}

export function DevicesView() {
  const all = devices.value;
  return (
    <main class="devices" tabIndex={0}>
      <h2>{words.value.devices}</h2>
      {troubles.value.map((trouble) => (
        <p key={trouble} role="alert" class="notice">
          {trouble}
        </p>
      ))}
      {leftBehind.value.length > 0 && (
        <p role="status" class="notice">
          {words.value.joinsAgain(listed(leftBehind.value))}
        </p>
      )}
      <Picture devices={all} active={activities()} />
      <p class="hint">
        {gossips.value ? words.value.addDevice : words.value.noCluster}
        {gossips.value && <code>murmur join</code>}
      </p>
      {isLocal && <Phone />}
      <ul class="cards">
        {all.map((device) => (
          <Card key={device.name} device={device} />
        ))}
      </ul>
    </main>
  );
}
