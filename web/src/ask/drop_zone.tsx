// Takes the files that are dropped or pasted anywhere on the page, in every view. The view
// Batches makes a batch of them; the others attach them to the next question.
import { useEffect, useState } from 'preact/hooks';
import { chooseTransferred } from '../batches/draft.ts';
import { words } from '../language.ts';
import { addTransferred } from './draft.ts';

const hasFiles = (data: DataTransfer | null): data is DataTransfer =>
  data?.types.includes('Files') ?? false;

/** Returns whether a paste is one of files. Office programs add a picture to the text that they copy. */
export const pastesFiles = (data: DataTransfer | null): data is DataTransfer =>
  hasFiles(data) && !(data.types.includes('text/html') && data.getData('text/plain').trim());

const isForBatch = () => location.hash === '#batches';

function take(event: Event, data: DataTransfer) {
  event.preventDefault();
  if (isForBatch()) return chooseTransferred(data);
  addTransferred(data);
  if (location.hash) location.hash = '#ask';
}

export function DropZone() {
  const [isOver, setOver] = useState(false);
  useEffect(() => {
    const ended = new AbortController();
    const options = { signal: ended.signal };
    const over = (event: DragEvent) => {
      if (!hasFiles(event.dataTransfer)) return;
      event.preventDefault(); // or else the browser opens the file
      event.dataTransfer.dropEffect = 'copy';
      setOver(true);
    };
    const drop = (event: DragEvent) => {
      setOver(false);
      if (hasFiles(event.dataTransfer)) take(event, event.dataTransfer);
    };
    const paste = (event: ClipboardEvent) => {
      if (pastesFiles(event.clipboardData)) take(event, event.clipboardData);
    };
    addEventListener('dragenter', over, options);
    addEventListener('dragover', over, options);
    addEventListener('drop', drop, options);
    addEventListener('paste', paste, options);
    return () => ended.abort();
  }, []);
  if (!isOver) return null;
  // It covers the window, so a drag that leaves it has left the page. No pointer moves during a drag.
  const hide = () => setOver(false);
  return (
    <div class="drop-zone" onDragLeave={hide} onPointerMove={hide}>
      <p>{isForBatch() ? words.value.dropForBatch : words.value.dropHere}</p>
    </div>
  );
}
