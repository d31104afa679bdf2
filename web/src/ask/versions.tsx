// Leads to the other versions of a turn that was asked again or edited.
import { choose, current } from '../chats.ts';
import { words } from '../language.ts';
import { Why } from '../saying.tsx';
import { type Turn, versionsOf } from '../turns.ts';

export function Versions({ turn }: { turn: Turn }) {
  const w = words.value;
  const { id: chat, all } = current.value;
  const versions = versionsOf(all, turn);
  if (versions.length < 2) return null;
  const index = versions.findIndex((it) => it.id === turn.id);
  // They go round, because a disabled button would lose the focus.
  const button = (step: number, label: string, sign: string) => (
    <button
      class="quiet"
      aria-label={label}
      onClick={() => choose(chat, versions.at((index + step) % versions.length)!.id)}
    >
      {sign}
    </button>
  );
  const newest = versions.at(-1)!;
  return (
    <div class="versions">
      {button(-1, w.earlierVersion, '‹')}
      <span aria-live="polite">{w.version(index + 1, versions.length)}</span>
      {button(1, w.laterVersion, '›')}
      {turn.setAside ? <span role="note">{w.setAside(turn.setAside)}</span> : null}
      {newest.cause && !newest.answer.text && turn.answer.text && (
        <div class="failure" role="alert">
          {w.retryFailed} <Why failure={newest.cause} />
        </div>
      )}
    </div>
  );
}
