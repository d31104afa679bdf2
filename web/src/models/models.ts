// The models of this device, as the node reports them.
import { signal } from '@preact/signals';
import type { Coded, Failure } from '../coded.ts';

/** The part of a split model on one device. */
export interface Part {
  device: string;
  layers: number;
  /** 0: not known. */
  bytes: number;
}

export interface Model {
  name: string;
  bytes: number;
  memory_bytes: number;
  here: boolean;
  in_use: boolean;
  loading: boolean;
  fits?: boolean;
  split?: Part[];
  /** Why it cannot run now. */
  lacks?: string;
  lacks_coded?: Coded;
  /** Predicted; 0: not known. */
  tokens_per_s?: number;
  good_at?: string[];
  languages?: string[];
  language_count?: number;
  /** Why its file cannot load. */
  damage?: string;
  damage_coded?: Coded;
  /** From which it was pulled; empty: it was not. */
  source?: string;
  removable?: boolean;
}

export interface Advice {
  guesser?: string;
  guesser_gain_min?: number;
  guesser_gain_max?: number;
  /** Empty: for every language without advice of its own. */
  language: string;
  device: string;
  cluster: string;
}

export interface Lending {
  /** 0: it does not lend. */
  bytes: number;
  head: string;
  model: string;
  layers: number;
  held_bytes: number;
  obstacle?: string;
  obstacle_coded?: Coded;
}

export interface Models {
  memory_bytes: number;
  models: Model[];
  /** The node uses one by itself as soon as it is here. */
  rerankers?: Model[];
  embedders?: Model[];
  pull: {
    model: string;
    running: boolean;
    done: number;
    whole: number;
    error: string;
    error_coded?: Coded;
    /** The member that sends it; empty: the hub. */
    from?: string;
    /** Why its last try failed, while it tries again. */
    trouble?: string;
    trouble_coded?: Coded;
  } | null;
  room_bytes?: number;
  measuring?: boolean;
  waits?: string;
  waits_coded?: Coded;
  recommended?: Advice[];
  /** Null: the node is in no cluster. */
  lending?: Lending | null;
}

export const models = signal<Models>({ memory_bytes: 0, models: [], pull: null });

/** Returns the advice for a user of this language, such as "zh". */
export function adviceFor({ recommended = [] }: Models, language: string): Advice | undefined {
  const of = (wanted: string) => recommended.find((it) => it.language === wanted);
  return of(language) ?? of('');
}

/** Returns a sentence that the node sends in English and, if it has a code, with that. */
export const sentence = (text: string, coded?: Coded): Coded => coded ?? { id: null, text };

/** Returns such a sentence as a failure; nothing if it is empty. */
export const failing = (message?: string, coded?: Coded): Failure | undefined =>
  message ? { message, coded } : undefined;

/** Returns decimal gigabytes, in which files are measured. A size is never shown as 0. */
export const gigabytes = (bytes: number) =>
  Math.max(bytes / 1e9, 0.01).toFixed(bytes < 1e9 ? 2 : 1);

/** Returns tokens a second with the digits that a prediction deserves. Requires more than 0. */
export const speedText = (speed: number) =>
  speed < 10 ? Math.max(speed, 0.1).toFixed(1) : Number(speed.toPrecision(2)).toFixed(0);
