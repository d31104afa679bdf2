// Devices that want to join the cluster. They show in every view, because somebody waits.
import { signal } from '@preact/signals';
import { useAttempt } from '../attempt.ts';
import { words } from '../language.ts';
import { change } from '../node.ts';
import { Alert } from '../saying.tsx';
import { type JoinRequest, joinRequests } from './cluster.ts';

/** Digits of requests that the user has declined. */
const declined = signal<string[]>([]);
/** The name of the device that was admitted last, until it has joined. */
const admitted = signal('');

function Request({ request: { name, digits } }: { request: JoinRequest }) {
  const w = words.value;
  const { attempt, failure } = useAttempt();
  const admit = async () => {
    await change('/murmur/admit', { digits });
    admitted.value = name;
    setTimeout(() => (admitted.value = ''), 10_000);
  };
  return (
    <section class="joining" aria-label={w.wantsToJoin(name)}>
      <h2>{w.wantsToJoin(name)}</h2>
      {failure ? <Alert failure={failure} /> : <p>{w.sameDigits}</p>}
      <output>{`${digits.slice(0, 3)} ${digits.slice(3)}`}</output>
      <button class="main" onClick={() => void attempt(admit)}>
        {w.admit}
      </button>
      <button onClick={() => (declined.value = [...declined.value, digits])}>{w.notMine}</button>
    </section>
  );
}

export function JoinRequests() {
  const open = joinRequests.value.filter(({ digits }) => !declined.value.includes(digits));
  return (
    <div role="status">
      {open.map((request) => (
        <Request key={request.digits} request={request} />
      ))}
      {admitted.value && <p class="joining">{words.value.admitted(admitted.value)}</p>}
    </div>
  );
}
