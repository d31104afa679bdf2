// Moves the chats to another browser, and switches whether the node keeps what it has read of them.
import { useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { chats } from '../chats.ts';
import { FileButton } from '../documents/file_button.tsx';
import { listed, words } from '../language.ts';
import { change, isLocal, look } from '../node.ts';
import { isFull } from '../records.ts';
import { Alert } from '../saying.tsx';
import { adopt, fromFile, toFile } from './chat_file.ts';

/** Returns a sentence about what the file lacks, if it does. */
async function exportAll(): Promise<string> {
  const { json, lacks } = await toFile(chats.value);
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([json], { type: 'application/json' }));
  link.download = 'murmur-chats.json';
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return lacks.length ? words.value.exportLacks(listed(lacks)) : '';
}

/** Returns a sentence about the result. */
async function importAll(file: File): Promise<string> {
  const w = words.value;
  const found = await file
    .text()
    .then(fromFile)
    .catch(() => undefined);
  if (!found) return w.noChatFile(file.name);
  const count = await adopt(found);
  return isFull.value ? w.noRoom : w.imported(count, found.chats.length - count);
}

export function ChatTools() {
  const w = words.value;
  const { attempt, failure } = useAttempt();
  const [keeps, setKeeps] = useState<boolean>();
  const [news, setNews] = useState('');
  const follow = (asking: () => Promise<unknown>) =>
    attempt(async () => setKeeps(((await asking()) as { keep: boolean }).keep));
  const flip = (event: MouseEvent) => {
    event.preventDefault(); // the switch shows only what the node reports
    void follow(() => change('/murmur/chats', { keep: !keeps }));
  };
  const take = ([file]: File[]) => {
    setNews(w.oneMoment);
    void importAll(file!).then(setNews);
  };
  return (
    <details
      class="chat-tools"
      onToggle={(event) =>
        event.currentTarget.open && isLocal && void follow(() => look('/murmur/chats'))
      }
    >
      <summary>{w.chatTools}</summary>
      <button onClick={() => void exportAll().then(setNews)} disabled={chats.value.length === 0}>
        {w.exportChats}
      </button>
      <FileButton label={w.importChats} accept=".json" multiple={false} onFiles={take} />
      <small aria-live="polite">{news || w.exportHas}</small>
      {keeps !== undefined && (
        <>
          <label>
            <input type="checkbox" role="switch" checked={keeps} onClick={flip} /> {w.keepChats}
          </label>
          <small>{w.keptChatsStay}</small>
        </>
      )}
      <Alert failure={failure} />
    </details>
  );
}
