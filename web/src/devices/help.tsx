// What a device adds to its cluster, and the one step that makes it add more.
import { signal } from '@preact/signals';
import { type Failure, failureOf } from '../coded.ts';
import { words } from '../language.ts';
import { Pull } from '../models/download.tsx';
import { failing, type Models, models } from '../models/models.ts';
import { change, isLocal, listModels } from '../node.ts';
import { Alert, say } from '../saying.tsx';
import { devices, nameOf } from './cluster.ts';
import type { Device } from './device.ts';

// A copy goes on while another view is shown.
const isCopying = signal(false);
const failure = signal<Failure | undefined>(undefined);

/** Returns the pull that has just begun, once it has ended. */
async function endOfPull(): Promise<Models['pull']> {
  for (;;) {
    const news = (await listModels().catch(() => undefined)) as Models | undefined;
    if (news && !news.pull?.running) return news.pull;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}

async function copy(model: string, member: string): Promise<void> {
  await change('/murmur/models/pull', { model: `${model}@${member}` });
  const pull = await endOfPull();
  if (pull?.error) failure.value = failing(pull.error, pull.error_coded);
  else if (pull && pull.done >= pull.whole) await change('/murmur/models/use', { model });
}

function Copy({ member }: { member: string }) {
  const w = words.value;
  const model = devices.value.find((it) => it.id === member)?.model ?? '';
  const { pull } = models.value;
  const press = async () => {
    isCopying.value = true;
    failure.value = undefined;
    await copy(model, member).catch((error: unknown) => (failure.value = failureOf(error)));
    isCopying.value = false;
  };
  if (!isCopying.value) {
    return (
      <>
        <button onClick={() => void press()}>{w.copyModel(nameOf(member))}</button>
        <Alert failure={failure.value} />
      </>
    );
  }
  return (
    <>
      {pull?.running ? <Pull pull={pull} /> : <p>{w.oneMoment}</p>}
      {pull?.running && (
        <button onClick={() => void change('/murmur/models/stop', {})}>{w.stop}</button>
      )}
    </>
  );
}

export function Help({ device: { adds, couldAdd, copyFrom, isOwn } }: { device: Device }) {
  if (!adds) return null;
  return (
    <div class="help">
      <p>
        {say(adds)} {couldAdd && say(couldAdd)}
      </p>
      {copyFrom &&
        (isOwn && isLocal ? (
          <Copy member={copyFrom} />
        ) : (
          <p>
            {words.value.copyThere} <code>murmur copy</code>
          </p>
        ))}
    </div>
  );
}
