import { current } from '../chats.ts';
import { listed, words } from '../language.ts';
import { isLocal } from '../node.ts';
import { say } from '../saying.tsx';
import { Arrange } from './arrangements.tsx';
import { type Activity, Card, leftBehind } from './card.tsx';
import { devices, gossips, nameOf, troubles } from './cluster.ts';
import { isHere } from './device.ts';
import { Phone } from './phone.tsx';
import { ChooseAgain, setup } from './setup.tsx';

/** Returns what the devices do for the newest question of the chat that is shown. */
function activities(): Map<string, Activity> {
  const turn = current.value.turns.at(-1);
  if (!turn || turn.seconds !== undefined) return new Map();
  const pending = turn.answer.proposals.filter((it) => it.state === 'pending');
  return new Map(pending.map((it) => [it.node, it.text ? 'writes' : 'reads']));
}

export function DevicesView() {
  const w = words.value;
  const all = devices.value;
  const active = activities();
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
      {leftBehind.value.length > 0 && (
        <p role="status" class="notice">
          {w.joinsAgain(listed(leftBehind.value.map(nameOf)))}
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
          {setup.value.state === 'member' && all.length === 1 && <ChooseAgain />}
        </section>
        {isLocal && <Phone />}
      </div>
    </main>
  );
}
