// Tells where the node could not erase what the user has deleted.
import { signal } from '@preact/signals';
import type { Coded } from './coded.ts';
import { words } from './language.ts';
import { say } from './saying.tsx';

const remains = signal<Coded[]>([]);

export function noteRemains(places: Coded[]) {
  const added = places.filter(({ text }) => !remains.value.some((it) => it.text === text));
  if (added.length) remains.value = [...remains.value, ...added];
}

export function Remains() {
  if (remains.value.length === 0) return null;
  return (
    <p class="notice" role="status">
      {remains.value.map(say).join(' ')}{' '}
      <button class="link" onClick={() => (remains.value = [])}>
        {words.value.close}
      </button>
    </p>
  );
}
