// A batch's results: a look at the first ones, and all as a file.
import { useEffect, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { words } from '../language.ts';
import { batchResults } from '../node.ts';
import { Alert } from '../saying.tsx';
import { type Batch, hasEnded, linesEnded, resultsName, type Task } from './batch.ts';
import { decoded, headBytes, type Preview, resultsOf } from './preview.ts';
import { Table } from './table.tsx';

const isWhole = ({ status }: Batch) => status === 'completed';
const keptMs = 60_000;

/** Saves the results. A plain link would not do, because it cannot carry the key. */
async function save(batch: Batch) {
  const w = words.value;
  const bytes = await (await batchResults(batch.id)).blob();
  const link = document.createElement('a');
  // With this type, no browser shows a model's text as a page of the node.
  link.href = URL.createObjectURL(bytes.slice(0, bytes.size, 'application/octet-stream'));
  link.download = resultsName(batch, isWhole(batch) ? w.resultsWord : w.partialWord);
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), keptMs);
}

export function Download({ batch }: { batch: Batch }) {
  const w = words.value;
  const { attempt, isBusy, failure } = useAttempt();
  const label = isWhole(batch) ? w.download : w.downloadSoFar;
  return (
    <>
      <Alert failure={failure} />
      <button
        class={hasEnded(batch) ? 'main' : ''}
        aria-disabled={isBusy}
        onClick={() => isBusy || void attempt(() => save(batch))}
      >
        {isBusy ? w.oneMoment : label}
      </button>
    </>
  );
}

/** Reads no more of the results than their first rows need. */
async function firstResults(id: string, task: Task): Promise<Preview> {
  const reader = (await batchResults(id)).body!.getReader();
  const pieces: BlobPart[] = [];
  let size = 0;
  while (size <= headBytes) {
    const { done, value } = await reader.read();
    if (done) break;
    pieces.push(value);
    size += value.length;
  }
  void reader.cancel();
  const text = decoded(new Uint8Array(await new Blob(pieces).arrayBuffer()));
  return resultsOf(text, task, size <= headBytes);
}

export function FirstResults({ batch, task }: { batch: Batch; task: Task }) {
  const w = words.value;
  const [isOpen, setOpen] = useState(false);
  const [preview, setPreview] = useState<Preview>();
  const { attempt, failure } = useAttempt();
  // The first rows end early, so it looks again only whenever the count has doubled.
  const stage = hasEnded(batch) ? -1 : Math.floor(Math.log2(linesEnded(batch)));
  useEffect(() => {
    let isCurrent = true;
    const show = (found: Preview) => isCurrent && setPreview(found);
    if (isOpen) void attempt(() => firstResults(batch.id, task).then(show));
    return () => void (isCurrent = false);
  }, [isOpen, stage]);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{w.firstResults}</summary>
      <Alert failure={failure} />
      {preview?.rows.length === 0 && <p>{w.noFirstResults}</p>}
      {!!preview?.rows.length && <Table label={w.firstResults} preview={preview} marked="result" />}
    </details>
  );
}
