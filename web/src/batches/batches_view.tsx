import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { isLost } from '../devices/cluster.ts';
import { words } from '../language.ts';
import { Remains } from '../remains.tsx';
import { Alert, Why } from '../saying.tsx';
import {
  batches,
  diskTrouble,
  followBatches,
  hasOlder,
  justEnded,
  listFailure,
  showOlder,
} from './batches.ts';
import { BatchCard } from './card.tsx';
import { BatchForm } from './form.tsx';
import { statusOf, titleOf } from './texts.ts';

function BatchList() {
  const w = words.value;
  const all = batches.value;
  const isSaid = listFailure.value?.message === diskTrouble.value?.message;
  const title = useRef<HTMLHeadingElement>(null);
  const hadSome = useRef(false);
  useLayoutEffect(() => {
    // The button that deleted the last batch is gone, and the focus with it.
    if (hadSome.current && document.activeElement === document.body) title.current?.focus();
    hadSome.current = Boolean(all?.length);
  }, [Boolean(all?.length)]);
  return (
    <>
      <h2 ref={title} tabIndex={-1}>
        {w.yourBatches}
      </h2>
      {!isLost.value && !isSaid && <Alert failure={listFailure.value} />}
      {all?.length === 0 && <p class="about">{w.noBatches}</p>}
      <ul class="cards">
        {all?.map((batch) => (
          <BatchCard key={batch.id} batch={batch} />
        ))}
      </ul>
      {hasOlder.value && <button onClick={() => void showOlder()}>{w.showOlder}</button>}
      <p class="unseen" role="status">
        {w.clauses(justEnded.value.map((it) => w.because(titleOf(it), statusOf(it))))}
      </p>
    </>
  );
}

export function BatchesView() {
  const w = words.value;
  useEffect(() => {
    const ended = new AbortController();
    void followBatches(ended.signal);
    return () => ended.abort();
  }, []);
  return (
    <main class="devices batches" tabIndex={0}>
      <h2>{w.newBatch}</h2>
      <p class="about">{w.aboutBatches}</p>
      <Remains />
      {diskTrouble.value && (
        <div class="notice" role="alert">
          <Why failure={diskTrouble.value} />
        </div>
      )}
      <BatchForm />
      <BatchList />
    </main>
  );
}
