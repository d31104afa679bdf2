// Says in the user's language how far a batch is, and what its devices do.
import { timeLeft } from '../documents/texts.ts';
import { counted, language, words } from '../language.ts';
import { say } from '../saying.tsx';
import {
  type Batch,
  hasEnded,
  isFlawed,
  linesEnded,
  linesFailed,
  type Member,
  waits,
} from './batch.ts';

export const titleOf = ({ id, murmur }: Batch) => murmur.filename || id;

export const statusOf = (batch: Batch) =>
  words.value.batchStates[waits(batch) ? 'waiting' : isFlawed(batch) ? 'flawed' : batch.status] ??
  batch.status;

export const startOf = ({ created_at }: Batch) =>
  new Intl.DateTimeFormat(language.value, { dateStyle: 'medium', timeStyle: 'short' }).format(
    created_at * 1000,
  );

export const amountOf = (batch: Batch) =>
  words.value.linesDone(counted(linesEnded(batch)), counted(batch.request_counts.total));

/** Returns the counts of the lines without a whole result, by cause. */
export function flawsOf(batch: Batch): string[] {
  const w = words.value;
  const { cut_off = 0, unusable = 0, task } = batch.murmur;
  const misfits = task?.labels?.length
    ? w.linesNoLabel
    : task?.schema
      ? w.linesNoJson
      : w.linesEmpty;
  const counts = [
    [w.linesFailed, linesFailed(batch)],
    [w.linesCutOff, cut_off],
    [misfits, unusable],
    [w.linesUnanswered, hasEnded(batch) ? batch.request_counts.total - linesEnded(batch) : 0],
  ] as const;
  return counts.filter(([, count]) => count > 0).map(([text, count]) => text(counted(count)));
}

function longTimeLeft(seconds: number): string {
  if (seconds < 90 * 60) return timeLeft(seconds);
  const minutes = 10 * Math.round(seconds / 600);
  return words.value.hoursLeft(Math.floor(minutes / 60), minutes % 60);
}

/** Returns the time left and the speed of a batch that runs. */
export function paceOf({ status, murmur }: Batch): string[] {
  const w = words.value;
  if (status !== 'in_progress' || murmur.trouble) return [];
  if (murmur.seconds_left === null) return [w.timeUnknown];
  const perMinute = 60 * (murmur.lines_per_second ?? 0);
  const speed = Number(perMinute.toPrecision(2));
  return [longTimeLeft(murmur.seconds_left), ...(speed > 0 ? [w.perMinute(counted(speed))] : [])];
}

/** Returns what a device does for a batch, and why. After the end, only a judgement remains. */
export function partOf(member: Member, batch: Batch): string {
  const w = words.value;
  const { state, reason, reason_coded, agreed, compared } = member;
  const isCurrent = state === 'left_out' || !hasEnded(batch);
  const doing = isCurrent ? (w.memberStates[state] ?? '') : '';
  if (isCurrent && reason) {
    const why = say(reason_coded ?? { id: null, text: reason });
    return doing ? w.because(doing, why) : why;
  }
  const agreement = compared > 0 ? w.agreedOn(agreed, compared) : '';
  return w.clauses([doing, agreement].filter(Boolean));
}
