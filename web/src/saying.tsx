// Puts the node's sentences and errors into the user's language.
import { type Coded, type Failure, hasWords, worded } from './coded.ts';
import { nameOf } from './devices/cluster.ts';
import { language, words } from './language.ts';
import { wordings } from './words/wordings.ts';

export const say = (coded: Coded) => worded(coded, { ...wordings[language.value], nameOf });

/**
 * Says why a request failed. If the page has words only for the general code, the node's English
 * message can be unfolded, because it may name the cure.
 */
export function Why({ failure }: { failure: Failure }) {
  const w = words.value;
  const { message, status = 0, code = '', coded } = failure;
  if (!message) return <>{status >= 400 ? w.failed(status) : w.unreachable}</>;
  const isEnglish = language.value === 'en';
  if (coded && (isEnglish || hasWords(coded, wordings[language.value]))) return <>{say(coded)}</>;
  if (isEnglish) return <>{message}</>;
  return (
    <>
      {w.errors[code] ?? w.failed(status)}
      <details class="own-words">
        <summary>{w.ownWords}</summary>
        <span lang="en">{message}</span>
      </details>
    </>
  );
}

/** Shows a failure, or a text of the page itself. */
export function Alert({ failure }: { failure?: Failure | string }) {
  if (!failure) return null;
  return (
    <div class="failure" role="alert">
      {typeof failure === 'string' ? failure : <Why failure={failure} />}
    </div>
  );
}
