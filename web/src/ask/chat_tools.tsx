// Moves the chats to another browser, and switches whether the node keeps what it has read of them.
import { useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { adopt, type Chat, chats } from '../chats.ts';
import { words } from '../language.ts';
import { change, isLocal, look } from '../node.ts';
import { Alert } from '../saying.tsx';
import { fromFile, portable, toFile } from './chat_file.ts';

function exportAll() {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([toFile(chats.value)], { type: 'application/json' }));
  link.download = 'murmur-chats.json';
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

const contentOf = (chat: Chat) => JSON.stringify([chat.system, portable(chat).turns]);

/** Returns a sentence about the result. */
async function importAll(file: File): Promise<string> {
  const w = words.value;
  const found = await file
    .text()
    .then(fromFile)
    .catch(() => undefined);
  if (!found) return w.noChatFile(file.name);
  const present = new Set(chats.value.map(contentOf));
  const added = found.filter((it) => !present.has(contentOf(it)));
  return (await adopt(added)) ? w.imported(added.length, found.length - added.length) : w.noRoom;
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
  const take = async (input: HTMLInputElement) => {
    const file = input.files?.[0];
    if (file) setNews(await importAll(file));
    input.value = '';
  };
  return (
    <details
      class="chat-tools"
      onToggle={(event) =>
        event.currentTarget.open && isLocal && void follow(() => look('/murmur/chats'))
      }
    >
      <summary>{w.chatTools}</summary>
      <button onClick={exportAll} disabled={chats.value.length === 0}>
        {w.exportChats}
      </button>
      <label>
        {w.importChats}
        <input type="file" accept=".json" onChange={(event) => void take(event.currentTarget)} />
      </label>
      <small aria-live="polite">{news || w.exportLacks}</small>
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
