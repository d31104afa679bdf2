// A question in its chat. It can be edited, and is folded if it is long.
import { useEffect, useRef, useState } from 'preact/hooks';
import { putAgain } from '../asking.ts';
import { Files } from '../documents/chips.tsx';
import { words } from '../language.ts';
import type { Turn } from '../turns.ts';
import { isSend } from './keys.ts';
import { PerChat } from './per_chat.ts';

/** The texts of the questions that are being edited, by turn. */
const edits = new PerChat<Record<string, string | undefined>>({}, { name: 'edits' });

function Text({ text }: { text: string }) {
  const [isOpen, setOpen] = useState(false);
  const [isCut, setCut] = useState(false);
  const place = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    const element = place.current!;
    // Whether a text is long depends on the width of the window. Tall letters overflow a little.
    const measure = () => setCut(element.scrollHeight > element.clientHeight + 8);
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, [text]);
  return (
    <div class="bubble">
      <p ref={place} class={isOpen ? '' : 'folded'} dir="auto">
        {text}
      </p>
      {(isCut || isOpen) && (
        <button class="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? words.value.fold : words.value.unfold}
        </button>
      )}
    </div>
  );
}

export function Question({ turn, index }: { turn: Turn; index: number }) {
  const w = words.value;
  const draft = edits.value[turn.id];
  const setDraft = (text?: string) => (edits.value = { ...edits.value, [turn.id]: text });
  const [files, setFiles] = useState(turn.files ?? []);
  const edit = () => {
    setDraft(turn.question);
    setFiles(turn.files ?? []);
  };
  const save = (event: Event) => {
    event.preventDefault();
    if (!draft?.trim()) return;
    setDraft(undefined);
    putAgain({ ...turn, question: draft.trim(), files, settles: undefined }, index);
  };
  if (draft !== undefined) {
    return (
      <form class="question editing" onSubmit={save}>
        <Files files={files} onRemove={(file) => setFiles(files.filter((it) => it !== file))} />
        <textarea
          aria-label={w.edit}
          value={draft}
          rows={3}
          ref={(area) => area?.focus()}
          onInput={(event) => setDraft(event.currentTarget.value)}
          onKeyDown={(event) => isSend(event) && save(event)}
        />
        <button type="button" onClick={() => setDraft(undefined)}>
          {w.cancel}
        </button>
        <button class="main">{w.send}</button>
      </form>
    );
  }
  return (
    <div class="question">
      <Files files={turn.files ?? []} />
      {turn.pictures.map((url) => (
        <img key={url} src={url} alt={w.picture} />
      ))}
      <Text text={turn.question} />
      <button class="quiet" onClick={edit}>
        {w.edit}
      </button>
    </div>
  );
}
