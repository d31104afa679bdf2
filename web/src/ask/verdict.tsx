// Lets the user tell the node whether an answer was right.
import { useRef, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { changeTurn, current } from '../chats.ts';
import { Icon } from '../icons.tsx';
import { words } from '../language.ts';
import { judge } from '../node.ts';
import { Alert } from '../saying.tsx';

export function Verdict({ id, run, isRight }: { id: string; run: string; isRight?: boolean }) {
  const w = words.value;
  const { attempt, failure } = useAttempt();
  // A click waits for the one before it, so that none is lost and the last one holds.
  const queue = useRef(Promise.resolve());
  const [wasSent, setSent] = useState(false);
  const send = async (verdict?: boolean) => {
    const chat = current.value.id;
    setSent(false);
    await judge(run, verdict);
    await changeTurn(chat, id, () => ({ isRight: verdict }));
    setSent(true);
  };
  const button = (name: 'right' | 'wrong', value: boolean) => (
    <button
      class="quiet"
      title={w.verdictHint}
      aria-pressed={isRight === value}
      onClick={() => {
        const verdict = isRight === value ? undefined : value;
        queue.current = queue.current.then(() => attempt(() => send(verdict)));
      }}
    >
      <Icon name={name} />
      {w[name]}
    </button>
  );
  return (
    <>
      <div class="verdict" role="group" aria-label={w.verdict}>
        {button('right', true)}
        {button('wrong', false)}
      </div>
      {wasSent && (
        <p role="status">{isRight === undefined ? w.verdictWithdrawn : w.verdictNoted}</p>
      )}
      {failure?.code === 'run_not_found' ? (
        <p class="failure" role="alert">
          {w.verdictTooLate}
        </p>
      ) : (
        <Alert failure={failure} />
      )}
    </>
  );
}
