// Where a question is written, with the settings for its answer.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { isBusy, put, questionAhead, stop } from '../asking.ts';
import { current, shownId } from '../chats.ts';
import { devices } from '../devices/cluster.ts';
import { attachments, isUploading, takeAttachments } from '../documents/attachments.ts';
import { Attachments } from '../documents/chips.tsx';
import { FileButton } from '../documents/file_button.tsx';
import { isLong } from '../documents/files.ts';
import { words } from '../language.ts';
import { ask, seesPictures } from '../node.ts';
import { Dial } from './dial.tsx';
import { addFiles, addPasted, addPictures, canSee, draft, pictures } from './draft.ts';
import { preparing, trouble } from './draft.ts';
import { pastesFiles } from './drop_zone.tsx';
import { isSend, isTouched, once } from './keys.ts';
import { SystemChip } from './system_prompt.tsx';

function sendDraft() {
  const question = draft.value.trim();
  if (!question || isBusy()) return;
  const { accepted, refused } = takeAttachments();
  put({ question, pictures: pictures.value, refused }, accepted);
  draft.value = '';
  pictures.value = [];
  trouble.value = '';
}

const usable = () => attachments.value.filter((it) => !it.refusal);
const refusals = () => attachments.value.length - usable().length;
const givenCount = () => usable().length + pictures.value.length;

/** Returns a function that tells later whether all that is on its way now has been attached. */
function noteGiven() {
  const uploads = usable().map((it) => it.abort);
  const [refused, least] = [refusals(), givenCount() + preparing.value];
  return () =>
    !uploads.some((it) => it.signal.aborted) && refusals() <= refused && givenCount() >= least;
}

/**
 * Returns a function that sends the draft, and whether that waits for files. If one of these is
 * refused or removed, or another chat is shown, the draft stays for the user to decide.
 */
function useSending(): [(event: Event) => void, boolean] {
  const [awaited, setAwaited] = useState<{ chat: string; hasAll: () => boolean }>();
  const isReady = () => !isUploading.value && !preparing.value;
  useEffect(() => setAwaited(undefined), [shownId.value]);
  useEffect(() => {
    if (awaited?.chat !== shownId.value || !isReady()) return;
    setAwaited(undefined);
    if (awaited.hasAll()) sendDraft();
  }, [awaited, isReady()]);
  const send = (event: Event) => {
    event.preventDefault();
    if (isReady()) sendDraft();
    else if (draft.value.trim()) setAwaited({ chat: shownId.value, hasAll: noteGiven() });
  };
  return [send, awaited !== undefined];
}

/** Milliseconds for which a request must stay the same: typing a system prompt changes it. */
const settleTime = 200;

/** Lets this device read short attachments while the user writes the question. */
function useReadingAhead() {
  const chat = shownId.value;
  const question = questionAhead(pictures.value);
  useLayoutEffect(() => {
    if (!question) return undefined;
    const abort = new AbortController();
    const read = async () => {
      for await (const _ of ask(chat, question, abort.signal));
    };
    // The real question reports any error.
    const timer = setTimeout(() => read().catch(() => undefined), settleTime);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [chat, JSON.stringify(question)]);
}

function paste(event: ClipboardEvent) {
  const text = event.clipboardData?.getData('text/plain') ?? '';
  if (pastesFiles(event.clipboardData) || !isLong(text)) return;
  event.preventDefault();
  addPasted(text);
}

function Paperclip() {
  return (
    <svg viewBox="0 0 24 24" width="22" height="22" aria-hidden="true">
      <path d="M17 7v9a5 5 0 0 1-10 0V6a3.3 3.3 0 0 1 6.6 0v10a1.6 1.6 0 0 1-3.2 0V8" />
    </svg>
  );
}

export function Composer() {
  const w = words.value;
  const text = draft.value;
  const [send, isWaiting] = useSending();
  useReadingAhead();
  const area = useRef<HTMLTextAreaElement>(null);
  const models = devices.value.map((it) => `${it.model} ${it.state}`).join();
  useEffect(() => void seesPictures().then((sees) => (canSee.value = sees)), [models]);
  useLayoutEffect(() => {
    // A phone's keyboard would cover the chat that the user has opened to read.
    const isRead = current.value.turns.length > 0 && attachments.value.length === 0;
    if (!isTouched.matches || !isRead) area.current?.focus();
  }, [shownId.value, attachments.value.length]);

  const add = ({ currentTarget: input }: { currentTarget: HTMLInputElement }) => {
    trouble.value = '';
    addPictures([...(input.files ?? [])]);
    input.value = '';
  };
  return (
    <form class="composer" onSubmit={send}>
      {trouble.value && <p role="alert">{trouble.value}</p>}
      <SystemChip />
      <Attachments onText={(pasted) => (draft.value = text ? `${text}\n\n${pasted}` : pasted)} />
      {isWaiting && <p role="status">{w.sendsLater}</p>}
      {pictures.value.map((url) => (
        <button
          key={url}
          type="button"
          class="attached"
          title={w.remove}
          onClick={() => (pictures.value = pictures.value.filter((it) => it !== url))}
        >
          <img src={url} alt={w.picture} />
        </button>
      ))}
      <div class="line">
        <textarea
          ref={area}
          aria-label={w.placeholder}
          placeholder={w.placeholder}
          rows={1}
          value={text}
          onInput={(event) => (draft.value = event.currentTarget.value)}
          onKeyDown={(event) => isSend(event) && send(event)}
          onPaste={paste}
        />
        <FileButton
          class="quiet clip"
          label={w.attachFiles}
          onFiles={(files) => addFiles(files.map((file) => ({ name: file.name, file })))}
        >
          <Paperclip />
        </FileButton>
        {canSee.value && (
          <label class="attach" title={w.attach}>
            <span aria-hidden="true">＋</span>
            <input
              type="file"
              accept="image/*,.heic,.heif"
              multiple
              aria-label={w.attach}
              onChange={add}
            />
          </label>
        )}
        {isBusy() ? (
          <button type="button" class="main" onClick={once(stop)}>
            {w.stop}
          </button>
        ) : (
          <button type="button" class="main" disabled={!text.trim()} onClick={once(send)}>
            {w.send}
          </button>
        )}
      </div>
      <Dial />
    </form>
  );
}
