import { useEffect } from 'preact/hooks';
import { Offers } from '../devices/arrangements.tsx';
import { isLost } from '../devices/cluster.ts';
import { spoken, words } from '../language.ts';
import { askForSpeeds, isLocal } from '../node.ts';
import { Alert, say } from '../saying.tsx';
import { Pull } from './download.tsx';
import { LendingCard } from './lending.tsx';
import { cardId, ModelCard } from './model_card.tsx';
import { adviceFor, failing, gigabytes, models, sentence } from './models.ts';
import { Plan } from './plan.tsx';

/** Returns whether the device lacks a model for another reason than that none was chosen. */
const hasFault = () => !!models.value.waits && models.value.waits_coded?.id !== 'no_model';

/** Says where the model in use stands, or why it waits. */
function Standing() {
  const w = words.value;
  const { models: all, waits, waits_coded } = models.value;
  const own = all.find((it) => it.in_use || it.loading);
  if (!own && hasFault()) return <Alert failure={failing(waits, waits_coded)} />;
  if (!own) return waits ? <p class="outlook">{w.runsNoModel}</p> : null;
  if (waits) return <p class="notice">{say(sentence(waits, waits_coded))}</p>;
  const parts = own.split ?? [];
  const ready = parts.length ? w.standsOnThese(own.name) : w.runsHere(own.name);
  return (
    <>
      <p class="outlook">{own.loading ? w.beingLoaded(own.name) : ready}</p>
      {parts.length > 0 && <Plan parts={parts} />}
    </>
  );
}

/** Names a recommended model, with a button that leads to its card. */
function Pointer({ text, name }: { text: string; name?: string }) {
  if (!name) return null;
  return (
    <p>
      {text}{' '}
      <button class="link" onClick={() => document.getElementById(cardId(name))?.focus()}>
        {name}
      </button>
    </p>
  );
}

function Overview() {
  const w = words.value;
  const all = models.value;
  const advice = adviceFor(all, spoken.value);
  const speed = all.models.find((it) => it.name === advice?.device)?.tokens_per_s ?? 0;
  const least = speed * (advice?.guesser_gain_min ?? 0);
  const most = speed * (advice?.guesser_gain_max ?? 0);
  const helped = w.speedWithGuesser(least.toFixed(1), most.toFixed(1));
  const cards = [...all.models, ...(all.rerankers ?? []), ...(all.embedders ?? [])];
  const hasCard = cards.some((it) => it.name === all.pull?.model);
  return (
    <section class="card standing" aria-label={w.onThisDevice}>
      <h3>{w.onThisDevice}</h3>
      <div role="status">
        <Standing />
      </div>
      {!!all.room_bytes && <p>{w.roomFor(w.size(gigabytes(all.room_bytes)))}</p>}
      {all.measuring && <p>{w.measuringSpeed}</p>}
      {all.pull && !hasCard && <Pull pull={all.pull} />}
      <Pointer text={w.adviceHere} name={advice?.device} />
      <Pointer text={w.adviceGuesser} name={advice?.guesser} />
      {advice?.guesser && least > 0 && <p>{helped}</p>}
      <Pointer text={w.adviceTogether} name={advice?.cluster} />
    </section>
  );
}

export function ModelsView() {
  const w = words.value;
  const { rerankers = [], embedders = [], lending, memory_bytes } = models.value;
  const isConnected = !isLost.value;
  const hasNone = !models.value.models.some((it) => it.in_use || it.loading);
  const isUndecided = hasNone && !!models.value.waits && !hasFault() && lending?.bytes === 0;
  useEffect(() => void (isConnected && askForSpeeds()), [isConnected]);
  return (
    <main class="devices" tabIndex={0}>
      <h2>{w.models}</h2>
      {isLocal && isConnected && isUndecided && <Offers isFirst />}
      <div class="overview">
        <Overview />
        {lending && <LendingCard lending={lending} memoryBytes={memory_bytes} />}
      </div>
      <p class="about">{w.modelsHint}</p>
      <ul class="cards">
        {models.value.models.map((model) => (
          <ModelCard key={model.name} model={model} />
        ))}
      </ul>
      {rerankers.length > 0 && (
        <>
          <h2 class="further">{w.forDocuments}</h2>
          <p class="about">{w.aboutReranker}</p>
          <ul class="cards">
            {[...embedders, ...rerankers].map((model) => (
              <ModelCard key={model.name} model={model} isReranker />
            ))}
          </ul>
        </>
      )}
    </main>
  );
}
