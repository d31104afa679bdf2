// How far a download has come, or why it stalls.
import type { Failure } from '../coded.ts';
import { words } from '../language.ts';
import { Alert } from '../saying.tsx';
import { failing, gigabytes, type Models } from './models.ts';

interface Props {
  name: string;
  percent: number;
  /** 0: its source has not answered yet. */
  bytes?: number;
  trouble?: Failure;
}

export function Download({ name, percent, bytes, trouble }: Props) {
  const w = words.value;
  return (
    <div class="download">
      {!!bytes && <progress aria-label={w.getting(name)} max={100} value={percent} />}
      <p>{bytes ? w.shareOf(percent, w.size(gigabytes(bytes))) : w.awaitsSource}</p>
      <Alert failure={trouble} />
      {trouble && <p>{w.triesAgain}</p>}
    </div>
  );
}

/** Shows this device's own download. */
export function Pull({ pull }: { pull: NonNullable<Models['pull']> }) {
  const { model, done, whole } = pull;
  if (!pull.running) return <Alert failure={failing(pull.error, pull.error_coded)} />;
  const trouble = failing(pull.trouble, pull.trouble_coded);
  const percent = Math.floor((100 * done) / (whole || 1));
  return <Download name={model} percent={percent} bytes={whole} trouble={trouble} />;
}
