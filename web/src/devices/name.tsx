// The name of a device, which its owner can change in place.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { Icon } from '../icons.tsx';
import { words } from '../language.ts';
import { isLocal } from '../node.ts';
import { Alert } from '../saying.tsx';
import { rename } from './cluster.ts';
import type { Device } from './device.ts';

function NameForm({ device, onEnd }: { device: Device; onEnd: () => void }) {
  const w = words.value;
  const { attempt, isBusy, failure } = useAttempt();
  const [name, setName] = useState(device.name);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    input.current?.focus();
    input.current?.select();
  }, []);
  const save = (wanted: string) => attempt(() => rename(device.id, wanted).then(onEnd));
  const submit = (event: Event) => {
    event.preventDefault();
    if (name.trim() === device.name) onEnd();
    else if (!isBusy) void save(name.trim());
  };
  // While an input method composes characters, Escape ends only that.
  const leave = ({ key, isComposing }: KeyboardEvent) =>
    key === 'Escape' && !isComposing && onEnd();
  return (
    <form class="rename" onSubmit={submit} onKeyDown={leave}>
      <input
        ref={input}
        aria-label={w.deviceName}
        aria-invalid={failure !== undefined}
        value={name}
        onInput={(event) => setName(event.currentTarget.value)}
      />
      <button class="main">{w.save}</button>
      <button type="button" onClick={onEnd}>
        {w.cancel}
      </button>
      {device.isNamedByOwner && (
        <button type="button" class="quiet" onClick={() => void save('')}>
          {w.resetName}
        </button>
      )}
      <Alert failure={failure} />
    </form>
  );
}

export function Name({ device }: { device: Device }) {
  const [stage, setStage] = useState<'shown' | 'edited' | 'ended'>('shown');
  const button = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    if (stage === 'ended') button.current?.focus();
  }, [stage]);
  if (stage === 'edited') return <NameForm device={device} onEnd={() => setStage('ended')} />;
  const label = words.value.rename(device.name);
  return (
    <div class="name">
      <h3 dir="auto" title={device.id}>
        {device.name}
      </h3>
      {isLocal && device.canBeRenamed && (
        <button
          ref={button}
          class="quiet"
          aria-label={label}
          title={label}
          onClick={() => setStage('edited')}
        >
          <Icon name="pencil" />
        </button>
      )}
    </div>
  );
}
