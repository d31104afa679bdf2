// Asks for the files that neither the node nor the browser has any more.
import { useState } from 'preact/hooks';
import { putWith } from '../asking.ts';
import { current } from '../chats.ts';
import { listed, words } from '../language.ts';
import { Alert } from '../saying.tsx';
import { FileButton } from './file_button.tsx';
import type { ChatFile } from './files.ts';
import { abandonedUploads, type Accepted, type Cause, causeOf, offer } from './uploads.ts';

export function Missing({ files, index }: { files: ChatFile[]; index: number }) {
  const w = words.value;
  const [isBusy, setBusy] = useState(false);
  const [cause, setCause] = useState<Cause>();
  const take = async (chosen: File[]) => {
    const chat = current.value.id;
    setBusy(true);
    setCause(undefined);
    try {
      const accepted: Accepted[] = [];
      for (const file of chosen) accepted.push(await offer(file.name, file));
      if (current.value.id === chat) putWith(accepted, index);
    } catch (error) {
      setCause(causeOf(error));
    }
    abandonedUploads.value += 1; // those that were not asked with
    setBusy(false);
  };
  return (
    <div class="end" role="alert">
      <span class="failure">{w.gone(listed(files.map((it) => it.name)), files.length === 1)}</span>
      <FileButton
        label={isBusy ? w.oneMoment : w.attachAgain}
        disabled={isBusy}
        onFiles={(it) => void take(it)}
      />
      <Alert failure={cause} />
    </div>
  );
}
