// The folders that the node keeps, so that a question needs no upload.
import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import { chats } from '../chats.ts';
import { NodeError } from '../coded.ts';
import { words } from '../language.ts';
import {
  addToLibrary,
  type Library,
  libraryFiles,
  listLibraries,
  makeLibraryPrivate,
  removeFromLibrary,
} from '../node.ts';
import { noteRemains } from '../remains.tsx';
import { Alert } from '../saying.tsx';
import { attachLibrary } from './attachments.ts';
import { filesOf } from './files.ts';
import { libraries } from './texts.ts';
import { type Cause, causeOf } from './uploads.ts';

const refresh = async () => (libraries.value = await listLibraries().catch(() => []));
/** The user's choice for the next folder. It stays while another view is shown. */
const keepsPrivate = signal(false);

/** As `murmur library` makes it, so that either can update what the other one has added. */
const stampOf = (file: File) => `${file.size}-${Math.floor(file.lastModified)}`;

const isAboutFile = (error: unknown) =>
  error instanceof NodeError && /^(document_|invalid_value)/.test(error.code ?? '');

/** Makes a library equal to a folder. Returns the causes for the files that were refused. */
async function update(chosen: File[], onProgress: (done: number, all: number) => void) {
  const name = chosen[0]!.webkitRelativePath.split('/')[0]!;
  const isPrivate = keepsPrivate.value;
  const files = chosen.filter((it) => !it.webkitRelativePath.includes('/.'));
  const stale = new Map((await libraryFiles(name)).map((it) => [it.file, it.stamp]));
  // A browser tells no path, so another folder of this name is known only by its files.
  const pathOf = (file: File) => file.webkitRelativePath.slice(name.length + 1);
  const lost = stale.size - files.filter((it) => stale.get(pathOf(it)) === stampOf(it)).length;
  if (lost > 0 && !confirm(words.value.replacesLibrary(name, lost, stale.size))) return [];
  // It becomes private even if no file has changed.
  if (isPrivate && stale.size > 0) noteRemains(await makeLibraryPrivate(name));
  const refusals: Cause[] = [];
  for (const [index, file] of files.entries()) {
    onProgress(index, files.length);
    const path = pathOf(file);
    const stamp = stampOf(file);
    try {
      const query = { name, file: path, stamp, local: String(isPrivate) };
      if (stale.get(path) !== stamp) await addToLibrary(query, file);
      stale.delete(path);
    } catch (error) {
      if (!isAboutFile(error) && (error as NodeError).status !== 413) throw error;
      refusals.push(causeOf(error));
    }
  }
  for (const file of stale.keys()) noteRemains(await removeFromLibrary(name, file));
  return refusals;
}

function Row({ library, work }: { library: Library; work: (task: Promise<unknown>) => void }) {
  const w = words.value;
  const { id, name, files, local } = library;
  const makePrivate = () =>
    confirm(w.staysPrivate(name)) && work(makeLibraryPrivate(name).then(noteRemains));
  const remove = () => {
    const asking = chats.value.filter((it) => filesOf(it.turns).some((file) => file.id === id));
    if (confirm(w.deletesLibrary(name, files, asking.length)))
      work(removeFromLibrary(name).then(noteRemains));
  };
  return (
    <li>
      <button class="link" onClick={() => attachLibrary(library)}>
        {w.askLibrary(name, files)}
      </button>
      <small>
        {local ? w.isPrivate : w.isShared}{' '}
        {!local && (
          <button class="link" onClick={makePrivate}>
            {w.makePrivate}
          </button>
        )}{' '}
        <button class="link" aria-label={`${w.deleteLibrary}: ${name}`} onClick={remove}>
          {w.deleteLibrary}
        </button>
      </small>
    </li>
  );
}

export function Libraries() {
  const w = words.value;
  const input = useRef<HTMLInputElement>(null);
  const [progress, setProgress] = useState<string>();
  const [causes, setCauses] = useState<Cause[]>([]);
  useEffect(() => void refresh(), []);
  const work = async (task: Promise<Cause[]>) => {
    setCauses([]);
    setCauses(await task.catch((error: unknown) => [causeOf(error)]));
    setProgress(undefined);
    await refresh();
  };
  const take = ({ currentTarget: it }: { currentTarget: HTMLInputElement }) => {
    const files = [...(it.files ?? [])];
    it.value = '';
    if (files.length) void work(update(files, (done, all) => setProgress(w.filesDone(done, all))));
  };
  return (
    <details class="libraries" onToggle={(event) => event.currentTarget.open && void refresh()}>
      <summary>{w.libraries}</summary>
      <ul>
        {libraries.value.map((it) => (
          <Row key={it.id} library={it} work={(task) => void work(task.then(() => []))} />
        ))}
      </ul>
      <label>
        <input
          type="checkbox"
          checked={keepsPrivate.value}
          disabled={progress !== undefined}
          onChange={(event) => (keepsPrivate.value = event.currentTarget.checked)}
        />{' '}
        {w.keepPrivate}
      </label>
      <button disabled={progress !== undefined} onClick={() => input.current?.click()}>
        {progress ?? w.keepFolder}
      </button>
      <input ref={input} type="file" {...{ webkitdirectory: true }} hidden onChange={take} />
      <p>{w.aboutLibraries}</p>
      {causes.map((cause, index) => (
        <Alert key={index} failure={cause} />
      ))}
    </details>
  );
}
