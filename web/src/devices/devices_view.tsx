import { current } from '../chats.ts';
import { listed, words } from '../language.ts';
import { isLocal } from '../node.ts';
import { say } from '../saying.tsx';
import { Arrange } from './arrangements.tsx';
import { type Activity, Card } from './card.tsx';
import { absent, devices, gossips, nameOf, troubles } from './cluster.ts';
import { isHere } from './device.ts';
import { Phone } from './phone.tsx';
import { ChooseAgain } from './setup.tsx';

/** Returns what the devices do for the newest question of the chat that is shown. */
function activities(): Map<string, Activity> {
  const turn = current.value.turns.at(-1);
  if (!turn || turn.seconds !== undefined) return new Map();
  const pending = turn.answer.proposals.filter((it) => it.state === 'pending');
  return new Map(pending.map((it) => [it.node, it.text ? 'writes' : 'reads']));
}

const curedByJoining = ['key_changed', 'own_name_refused'];

export function DevicesView() {
  const w = words.value;
  const all = devices.value;
  const active = activities();
  const lockedOut = absent.value.filter((it) => it.locked_out).map((it) => nameOf(it.name));
  const isShutOut = troubles.value.some(({ id }) => curedByJoining.includes(id ?? ''));
  const mayLeave = isLocal && gossips.value;
  return (
    <main class="devices" tabIndex={0}>
      <h2>
        {w.devices}{' '}
        {all.length > 1 && <small>{w.present(all.filter(isHere).length, all.length)}</small>}
      </h2>
      {troubles.value.map((trouble) => (
        <p key={trouble.text} role="alert" class="notice">
          {say(trouble)}
        </p>
      ))}
      {mayLeave && isShutOut && <ChooseAgain label={w.joinAgain} />}
      {lockedOut.length > 0 && (
        <p role="status" class="notice">
          {w.joinsAgain(listed(lockedOut))}
        </p>
      )}
      <ul class="cards">
        {all.map((device) => (
          <Card key={device.id} device={device} activity={active.get(device.id)} />
        ))}
      </ul>
      {isLocal && gossips.value && <Arrange />}
      <div class="offers">
        <section>
          <h3>{w.moreDevices}</h3>
          <p>{gossips.value ? w.addDevice : w.noCluster}</p>
          <code>{gossips.value ? 'murmur join' : 'murmur up'}</code>
          {mayLeave && !isShutOut && all.filter(isHere).length === 1 && (
            <ChooseAgain label={w.joinInstead} />
          )}
        </section>
        {isLocal && <Phone />}
      </div>
    </main>
  );
}
