// A batch's results: a look at the first ones, and all as a file.
import { useEffect, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { words } from '../language.ts';
import { batchInput, batchResults, previewBatch } from '../node.ts';
import { Alert } from '../saying.tsx';
import { type Batch, hasEnded, linesEnded, resultsName, type Task } from './batch.ts';
import { headBytes, pairsOf, type Preview, resultsOf } from './preview.ts';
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

/** Reads no more of a file than its first rows need. */
async function startOf(reply: Promise<Response>, encoding?: string | null) {
  const reader = (await reply).body!.getReader();
  const pieces: BlobPart[] = [];
  let size = 0;
  while (size <= headBytes) {
    const { done, value } = await reader.read();
    if (done) break;
    pieces.push(value);
    size += value.length;
  }
  void reader.cancel();
  return previewBatch(new Blob(pieces), encoding);
}

async function firstResults(batch: Batch, task: Task): Promise<Preview> {
  const start = await startOf(batchResults(batch.id));
  // The results of plain lines lack their texts. A program may have deleted the file with those.
  const input =
    task.format === 'lines' && (await startOf(batchInput(batch), task.encoding).catch(() => null));
  return input ? pairsOf(input.text, start.text) : resultsOf(start, task);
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
    if (isOpen) void attempt(() => firstResults(batch, task).then(show));
    return () => void (isCurrent = false);
  }, [isOpen, stage]);
  const headOf = task.format === 'lines' ? (name: string) => w.lineColumns[name] : undefined;
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{w.firstResults}</summary>
      <Alert failure={failure} />
      {preview?.rows.length === 0 && <p>{w.noFirstResults}</p>}
      {!!preview?.rows.length && (
        <Table label={w.firstResults} preview={preview} marked="result" headOf={headOf} />
      )}
    </details>
  );
}
