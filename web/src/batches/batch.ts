// A batch as the node reports it (docs/api/batches.md). Pure: no page, no network.
import type { Coded } from '../coded.ts';

export type Format = 'lines' | 'csv' | 'jsonl';
export type ModelChoice = 'agreeing' | 'any' | 'best';

/** The instructions by which the node makes a request of each record of a user's file. */
export interface Task {
  prompt: string;
  format: Format;
  column?: string | null;
  encoding?: string | null;
  system?: string | null;
  labels?: string[] | null;
  schema?: object | null;
}

/** The settings of a new batch. Without a task, its file has OpenAI's request lines. */
export interface Order {
  endpoint: string;
  murmur: { models: ModelChoice; task?: Task };
}

export interface Member {
  name: string;
  display_name?: string;
  model: string;
  lines: number;
  state: string;
  reason: string | null;
  reason_coded?: Coded | null;
  agreed: number;
  compared: number;
}

export interface BadLine {
  /** Null: the fault is one of the whole file. */
  line: number | null;
  param: string | null;
  code?: string;
  message: string;
  message_coded?: Coded;
}

export interface Batch {
  id: string;
  status: string;
  input_file_id: string;
  metadata?: Record<string, string> | null;
  /** In seconds since 1970. */
  created_at: number;
  request_counts: { total: number; completed: number; failed: number };
  errors?: { data: BadLine[] } | null;
  murmur: {
    models: ModelChoice;
    task: Task | null;
    filename: string;
    lines_per_second: number | null;
    seconds_left: number | null;
    trouble: string | null;
    trouble_coded?: Coded | null;
    /** These count completed lines, once the batch has ended. */
    cut_off?: number;
    unusable?: number;
    members: Member[];
  };
}

export const hasEnded = ({ status }: Batch) =>
  ['completed', 'failed', 'expired', 'cancelled'].includes(status);

export const waits = ({ status, murmur }: Batch) => status === 'in_progress' && !!murmur.trouble;

export const canBeCancelled = ({ status }: Batch) =>
  status === 'validating' || status === 'in_progress';

/** Returns whether the node counts the lines that it never ran as failed. */
const wasStopped = ({ status }: Batch) => ['cancelling', 'cancelled', 'expired'].includes(status);

/** Returns how many lines are known to have failed by themselves. */
export const linesFailed = (batch: Batch) =>
  wasStopped(batch) ? (batch.errors?.data.length ?? 0) : batch.request_counts.failed;

/** Returns how many lines have an answer or an error. */
export const linesEnded = (batch: Batch) => batch.request_counts.completed + linesFailed(batch);

export const isFlawed = ({ status, request_counts, murmur }: Batch) =>
  status === 'completed' && Boolean(request_counts.failed || murmur.cut_off || murmur.unusable);

const formatOf = ({ murmur }: Batch): Format => murmur.task?.format ?? 'jsonl';

/** Returns the name for a batch's results: "reviews.csv" gives "reviews-`word`.csv". */
export function resultsName(batch: Batch, word: string): string {
  const name = batch.murmur.filename.replace(/^.*[/\\]/, '') || batch.id;
  const [, stem, ending] = /^(.+)\.(\w{1,6})$/s.exec(name) ?? [name, name, ''];
  const endings = { lines: ['txt'], csv: ['csv', 'tsv'], jsonl: ['jsonl', 'ndjson'] };
  const fitting = endings[formatOf(batch)];
  return `${stem}-${word}.${fitting.find((it) => it === ending?.toLowerCase()) ?? fitting[0]}`;
}
