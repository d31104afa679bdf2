import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { once } from './ask/keys.ts';
import { useAttempt } from './attempt.ts';
import { words } from './language.ts';
import { Alert } from './saying.tsx';

interface ConfirmedProps {
  label: string;
  /** The label for screen readers, if several buttons have the same one. */
  name?: string;
  look?: 'quiet' | 'plain';
  warning: string;
  yes: string;
  run: () => Promise<unknown>;
}

/** Shows a button for a step that cannot be undone. It asks first, with the focus on "no". */
export function Confirmed({ label, name, look = 'quiet', warning, yes, run }: ConfirmedProps) {
  const [stage, setStage] = useState<'shown' | 'asks' | 'declined'>('shown');
  const { attempt, isBusy, failure } = useAttempt();
  const focused = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    if (stage !== 'shown') focused.current?.focus();
  }, [stage]);
  if (stage !== 'asks') {
    return (
      <button ref={focused} class={look} aria-label={name} onClick={() => setStage('asks')}>
        {label}
      </button>
    );
  }
  const decline = () => setStage('declined');
  return (
    <div
      class="sure"
      role="group"
      aria-label={warning}
      onKeyDown={({ key }) => key === 'Escape' && decline()}
    >
      {failure ? <Alert failure={failure} /> : <p>{warning}</p>}
      <button class="main" aria-disabled={isBusy} onClick={once(() => isBusy || attempt(run))}>
        {yes}
      </button>
      <button ref={focused} onClick={once(decline)}>
        {words.value.keepIt}
      </button>
    </div>
  );
}
