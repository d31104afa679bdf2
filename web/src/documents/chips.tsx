// Files as chips: those of the question that is being written, and those of a turn.
import type { ComponentChildren } from 'preact';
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
  if (attachments.value.length === 0) return null;
  return (
    <ul class="chips" aria-label={w.files}>
      {attachments.value.map((it) => (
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
      ))}
    </ul>
  );
}

export function Files({
  files,
  onRemove,
}: {
  files: ChatFile[];
  onRemove?: (file: ChatFile) => void;
}) {
  if (files.length === 0) return null;
  return (
    <ul class="chips" aria-label={words.value.files}>
      {files.map((it) => (
        <Chip
          key={it.name}
          name={it.name}
          extent={extentOf(it)}
          onRemove={onRemove && (() => onRemove(it))}
        />
      ))}
    </ul>
  );
}
