// One device: what it is, what it does now, and what it has done.
import { Confirmed } from '../confirmed.tsx';
import { Icon } from '../icons.tsx';
import { listed, percent, words } from '../language.ts';
import { gigabytes } from '../models/models.ts';
import { Plan } from '../models/plan.tsx';
import { change, isLocal } from '../node.ts';
import { absent, allAnswers, gossips, nameOf, ownName } from './cluster.ts';
import { type Device, isHere } from './device.ts';
import { Help } from './help.tsx';
import { Name } from './name.tsx';
import { Bar, Skills } from './skills.tsx';

/** A device's work for the question that is being answered. */
export type Activity = 'reads' | 'writes';

/** Removes a device from the cluster, once that was confirmed. */
function Remove({ device: { id, name } }: { device: Device }) {
  const w = words.value;
  const others = absent.value.filter((it) => it.name !== id && !it.locked_out);
  const names = listed(others.map((it) => nameOf(it.name)));
  return (
    <Confirmed
      label={w.removeIt}
      name={w.removeDevice(name)}
      warning={names ? `${w.removesForGood} ${w.locksOut(names)}` : w.removesForGood}
      yes={w.removeDevice(name)}
      run={() => change('/murmur/remove', { member: id })}
    />
  );
}

function stateOf(device: Device, activity?: Activity): string {
  const w = words.value;
  const { state, running, waiting } = device;
  if (!isHere(device)) return w.states[state] ?? w.unknownState;
  if (activity) return w.activities[activity];
  if (running) return w.busy(running, waiting);
  return waiting ? w.onlyWaiting(waiting) : w.idle;
}

/** Returns GiB, as memory is sold. */
function gigabytesOf(bytes: number): string {
  const size = bytes / 2 ** 30;
  return size < 1.5 ? String(Number(size.toFixed(1))) : size.toFixed(0);
}

function Facts({ facts }: { facts: (string | false)[] }) {
  return <p class="facts">{facts.map((it) => it && <span key={it}>{it}</span>)}</p>;
}

function Share({ count }: { count: number }) {
  const share = Math.min(1, count / allAnswers.value);
  return (
    <div class="share">
      <span>{words.value.wroteShare(count, allAnswers.value)}</span>
      <b>{percent(share)}</b>
      <Bar share={share} />
    </div>
  );
}

/** Shows the devices of a split model, and the memory that the device lends or waits for. */
function Splitting({ device }: { device: Device }) {
  const w = words.value;
  const { standsOn, missingBytes, offerBytes, lease } = device;
  const size = (bytes: number) => w.size(gigabytes(bytes));
  const head = lease?.member ? nameOf(lease.member) : w.anotherDevice;
  return (
    <>
      {standsOn.length > 0 && missingBytes === 0 && (
        <div>
          <p>{w.isSplitOver}</p>
          <Plan parts={standsOn.map((it) => ({ ...it, device: it.member }))} />
        </div>
      )}
      {missingBytes > 0 && <p class="limit">{w.modelWaits(size(missingBytes))}</p>}
      {lease ? (
        <p class="limit">{w.holdsFor(size(lease.bytes), head, w.layerCount(lease.layers))}</p>
      ) : (
        offerBytes !== undefined && (
          <p class="limit">{offerBytes > 0 ? w.offers(size(offerBytes)) : w.offersNothing}</p>
        )
      )}
    </>
  );
}

/** Shows what keeps work and texts from the device, and how to change that. */
function Limits({ device }: { device: Device }) {
  const w = words.value;
  const own = ownName.value;
  return (
    <>
      {device.upgrade === 'it' && <p class="limit">{w.upgradeIt(device.name)}</p>}
      {device.upgrade === 'this' && <p class="limit">{w.upgradeThis(own)}</p>}
      {device.isOutside && <p class="limit">{w.isOutside}</p>}
      {device.needsConsent && (
        <p class="limit">
          {w.needsConsent(own)} <code>murmur up --allow-outside {device.id}</code>
        </p>
      )}
      {device.doesOwnWorkOnly && <p class="limit">{w.ownWorkOnly}</p>}
      {device.getsNoPrompts && <p class="limit">{w.getsNoPrompts(own)}</p>}
    </>
  );
}

export function Card({ device, activity }: { device: Device; activity?: Activity }) {
  const w = words.value;
  const { type, memoryBytes, model, speed, isOwn } = device;
  const without = device.missingBytes > 0 ? w.noModelReady : w.noModel;
  const look = !isHere(device) ? 'away' : activity || device.running ? 'busy' : '';
  return (
    <li class={`card device ${look}`} aria-label={device.name}>
      <header>
        <span class="emblem">
          <Icon name={type} />
        </span>
        <div>
          <Name device={device} />
          <Facts facts={[w.types[type], memoryBytes > 0 && w.memory(gigabytesOf(memoryBytes))]} />
        </div>
      </header>
      <div>
        <p class="runs">{model || (model === '' ? without : w.modelUnknown)}</p>
        <Facts
          facts={[
            model !== '' && speed >= 0.05 && w.perSecond(speed.toFixed(speed < 10 ? 1 : 0)),
            device.onGpu && w.onGpu,
          ]}
        />
      </div>
      {isHere(device) && <Help device={device} />}
      {isHere(device) && <Splitting device={device} />}
      <Limits device={device} />
      {model && gossips.value && <Skills device={device} />}
      <footer>
        {allAnswers.value > 0 && <Share count={device.answers} />}
        <p class="state">{stateOf(device, activity)}</p>
        {isOwn && <small>{w.thisDevice}</small>}
        {isLocal && gossips.value && !isOwn && device.state !== 'removed' && (
          <Remove device={device} />
        )}
      </footer>
    </li>
  );
}
