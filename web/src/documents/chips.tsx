// Files as chips: those of the question that is being written, and those of a turn.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { words } from '../language.ts';
import { Alert, say } from '../saying.tsx';
import { type Attachment, attachments, detach, enqueue } from './attachments.ts';
import type { ChatFile } from './files.ts';
import { extentOf, sizeOf } from './texts.ts';

interface ChipProps {
  name: string;
  extent: string;
  isRefused?: boolean;
  onRemove?: () => void;
  children?: ComponentChildren;
}

function Chip({ name, extent, isRefused, onRemove, children }: ChipProps) {
  return (
    <li class={isRefused ? 'chip refused' : 'chip'} aria-label={name}>
      <div class="label">
        <bdi title={name}>{name}</bdi>
        <small>{extent}</small>
        {onRemove && (
          <button
            type="button"
            class="quiet"
            aria-label={words.value.detach(name)}
            onClick={onRemove}
          >
            ×
          </button>
        )}
      </div>
      {children}
    </li>
  );
}

const chipsMax = 6;
const chipsFolded = 3;

interface ChipsProps<T> {
  all: T[];
  /** Says which ones stay in view while the list is folded. */
  needsLook?: (item: T) => boolean;
  children: (item: T) => ComponentChildren;
}

/** A list that is folded if it is long. */
function Chips<T>({ all, needsLook, children }: ChipsProps<T>) {
  const w = words.value;
  const [isOpen, setOpen] = useState(false);
  if (all.length === 0) return null;
  const folds = all.length > chipsMax;
  const shown = all.filter((it, at) => isOpen || !folds || at < chipsFolded || needsLook?.(it));
  return (
    <ul class="chips" aria-label={w.files}>
      {folds && (
        <li class="fold">
          <button
            type="button"
            class="link"
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          >
            {isOpen ? w.fewerFiles : w.allFiles(all.length)}
          </button>
        </li>
      )}
      {shown.map(children)}
    </ul>
  );
}

/** Returns whether a file is on its way, or the node has said something about it. */
const hasNews = ({ sent, accepted, refusal }: Attachment) =>
  accepted ? accepted.notes.length > 0 : sent !== undefined || refusal !== undefined;

function State({ attachment }: { attachment: Attachment }) {
  const w = words.value;
  const { name, sent, accepted, refusal } = attachment;
  if (accepted)
    return accepted.notes.length ? <p role="note">{w.sentences(accepted.notes.map(say))}</p> : null;
  if (refusal) {
    return (
      <>
        <Alert failure={refusal.cause} />
        {refusal.mayPass && (
          <button type="button" class="link" onClick={() => enqueue(attachment)}>
            {w.retry}
          </button>
        )}
      </>
    );
  }
  // The node does not tell how far it is with extracting the text.
  if (sent === 1) return <progress key="extracting" aria-label={w.extracting(name)} />;
  return <progress key="uploading" aria-label={w.uploading(name)} value={sent ?? 0} />;
}

/** `onText` gets a pasted text that the user wants back in the question. */
export function Attachments({ onText }: { onText: (text: string) => void }) {
  const w = words.value;
  const unpack = (attachment: Attachment) => {
    detach(attachment);
    onText(attachment.pasted ?? '');
  };
  return (
    <Chips all={attachments.value} needsLook={hasNews}>
      {(it) => (
        <Chip
          key={it.name}
          name={it.name}
          extent={it.accepted ? extentOf(it.accepted.file) : sizeOf(it.source.size)}
          isRefused={it.refusal !== undefined}
          onRemove={() => detach(it)}
        >
          <State attachment={it} />
          {it.pasted !== undefined && (
            <button type="button" class="link" onClick={() => unpack(it)}>
              {w.backToText}
            </button>
          )}
        </Chip>
      )}
    </Chips>
  );
}

export function Files({
  files,
  onRemove,
}: {
  files: ChatFile[];
  onRemove?: (file: ChatFile) => void;
}) {
  return (
    <Chips all={files}>
      {(it) => (
        <Chip
          key={it.name}
          name={it.name}
          extent={extentOf(it)}
          onRemove={onRemove && (() => onRemove(it))}
        />
      )}
    </Chips>
  );
}
