// Puts the node's sentences and errors into the user's language.
import { type Coded, type Failure, rawParts, worded } from './coded.ts';
import { nameOf } from './devices/cluster.ts';
import { language, words } from './language.ts';
import { wordings } from './words/wordings.ts';

const wording = () => ({ ...wordings[language.value], nameOf });
export const say = (coded: Coded) => worded(coded, wording());

/**
 * Says why a request failed. Addresses, names of the API and untranslated text stay in the node's
 * own message, which can be unfolded, because it may name the cure.
 */
export function Why({ failure }: { failure: Failure }) {
  const w = words.value;
  const { message, status = 0, code = '' } = failure;
  if (!message) return <>{status >= 400 ? w.failed(status) : w.unreachable}</>;
  const coded = failure.coded ?? { id: null, text: message };
  const text = say(coded);
  const raw = rawParts(coded, wording());
  if (raw.length === 0) return <>{text}</>;
  return (
    <>
      {raw.some((it) => text.includes(it)) ? (w.errors[code] ?? w.failed(status)) : text}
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
