// The models of this device, as the node reports them.
import { signal } from '@preact/signals';
import type { Coded } from '../coded.ts';

export interface Model {
  name: string;
  bytes: number;
  memory_bytes: number;
  here: boolean;
  in_use: boolean;
  loading: boolean;
}

export interface Models {
  memory_bytes: number;
  models: Model[];
  /** The node uses one by itself as soon as it is here. */
  rerankers?: Model[];
  pull: {
    model: string;
    running: boolean;
    done: number;
    whole: number;
    error: string;
    error_coded?: Coded;
  } | null;
}

export const models = signal<Models>({ memory_bytes: 0, models: [], pull: null });

/** The share of a device's memory that a model may take, so that its owner's programs have room. */
const memoryShare = 0.75;
export const fits = ({ memory_bytes }: Model, all: Models) =>
  all.memory_bytes === 0 || memory_bytes <= memoryShare * all.memory_bytes;

/**
 * The speed of a smaller model is set by the overhead of each token, and says nothing of others.
 */
const tellingBytes = 50e6;

/**
 * Estimates a model's speed on this device from that of the model in use: writing a token reads the
 * whole model from memory once. 0: unknown.
 */
export function speedOf(model: Model, all: Models, speedNow: number): number {
  const used = all.models.find((it) => it.in_use);
  return used && used.bytes >= tellingBytes && model.bytes > 0
    ? (speedNow * used.bytes) / model.bytes
    : 0;
}
