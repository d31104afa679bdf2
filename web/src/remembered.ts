import { effect, signal } from '@preact/signals';

/** Returns a signal whose value, which is JSON, this tab still has after it is loaded again. */
export function remembered<Value>(name: string, initial: Value) {
  const key = `murmur.tab.${name}`;
  const kept = signal((JSON.parse(sessionStorage.getItem(key) ?? 'null') ?? initial) as Value);
  effect(() => {
    try {
      sessionStorage.setItem(key, JSON.stringify(kept.value));
    } catch {
      sessionStorage.removeItem(key); // there is no room, and the older value would be wrong
    }
  });
  return kept;
}
