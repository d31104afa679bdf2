// Time limits for tests. A limit counts only the time in which a test makes no progress: none of
// its processes computes, or waits for a core or a disk. So a busy machine slows a test down but
// does not fail it, and a test that waits in vain fails as early as on a quiet one.
import { readdirSync, readFileSync } from 'node:fs';

const tickMs = 250;

/** Returns when a wait ends at the latest, since a program may also compute without end. */
export const atTheLatest = (limitMs) => Math.min(20 * limitMs, limitMs + 3_600_000);

/** Returns whether a thread of the process or its descendants has work, except this very one. */
function isWorking(pid) {
  const hasWork = (thread) => {
    const read = (name) => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'latin1');
    if (Number(thread) !== process.pid && /\) [RD] [^)]*$/.test(read('stat'))) return true;
    return read('children').split(' ').filter(Boolean).some(isWorking);
  };
  try {
    return readdirSync(`/proc/${pid}/task`).some(hasWork);
  } catch {
    return false; // it has just ended, or this is not Linux
  }
}

/**
 * Calls `giveUp` once the process `pid` and its descendants have been idle for `limitMs` in all, or
 * at the latest time. Returns a function that ends the watch.
 */
export function whenStuck(limitMs, giveUp, pid = process.pid) {
  const end = performance.now() + atTheLatest(limitMs);
  let idleMs = 0;
  // A tick that comes late counts as one, because this process was busy or had no core meanwhile.
  const timer = setInterval(() => {
    if (!isWorking(pid)) idleMs += tickMs;
    if (idleMs < limitMs && performance.now() < end) return;
    clearInterval(timer);
    giveUp();
  }, tickMs);
  return () => clearInterval(timer);
}

/** Returns a signal like AbortSignal.timeout()'s. Its watch ends with the test `t`. */
export function stuckSignal(t, limitMs) {
  const controller = new AbortController();
  t.after(whenStuck(limitMs, () => controller.abort()));
  return controller.signal;
}

/** Settles like `promise`, or fails when the test is stuck. */
export function unlessStuck(promise, what, limitMs) {
  const error = new Error(`never happened: ${what}`); // here it gets the caller's stack
  return new Promise((resolve, reject) => {
    const stop = whenStuck(limitMs, () => reject(error));
    promise.then(resolve, reject).finally(stop);
  });
}

/** Waits until `condition()` holds, and checks it after each pause. */
export async function eventually(condition, what, limitMs = 25_000, pauseMs = 20) {
  let isStuck = false;
  const stop = whenStuck(limitMs, () => (isStuck = true));
  try {
    while (!(await condition())) {
      if (isStuck) throw new Error(`never happened: ${what}`);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  } finally {
    stop();
  }
}
