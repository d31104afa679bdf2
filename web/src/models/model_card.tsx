// One model: its needs, its speed, its maker's statements, and the buttons that get and use it.
import { useEffect, useRef, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { devices, nameOf } from '../devices/cluster.ts';
import { language, listed, spoken, words } from '../language.ts';
import { change, isLocal } from '../node.ts';
import { Alert, say } from '../saying.tsx';
import { Pull } from './download.tsx';
import { adviceFor, failing, gigabytes, type Model, models, sentence, speedText } from './models.ts';
import { Plan } from './plan.tsx';

export const cardId = (name: string) => `model-${encodeURIComponent(name)}`;

/** A button whose failure is shown beside it. */
function Action({ text, run }: { text: string; run: () => Promise<unknown> }) {
  const { attempt, isBusy, failure } = useAttempt();
  return (
    <>
      <Alert failure={failure} />
      <button disabled={isBusy} onClick={() => void attempt(run)}>
        {isBusy ? words.value.oneMoment : text}
      </button>
    </>
  );
}

/** Makes the node use the model. If that splits it, shows the plan and asks first. */
function Use({ model }: { model: Model }) {
  const w = words.value;
  const { attempt, isBusy, failure } = useAttempt();
  const [asks, setAsks] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const parts = model.split ?? [];
  const showsPlan = asks && parts.length > 0;
  const use = async () => {
    const breaksOff = (devices.value.find((it) => it.isOwn)?.running ?? 0) > 0;
    if (breaksOff && !confirm(w.breaksOff)) return;
    setAsks(false);
    await change('/murmur/models/use', { model: model.name });
  };
  const press = () => (parts.length && !asks ? setAsks(true) : void attempt(use));
  const cancel = () => {
    setAsks(false);
    button.current?.focus();
  };
  useEffect(() => {
    if (showsPlan) button.current?.scrollIntoView({ block: 'nearest' });
  }, [showsPlan]);
  // It stays mounted while its model loads, so that it can show why that failed.
  if (model.in_use || model.loading) return null;
  return (
    <>
      <div aria-live="polite">
        {showsPlan && (
          <div class="asks-first">
            <Plan parts={parts} />
            <p>{w.splitTrusts}</p>
          </div>
        )}
      </div>
      <Alert failure={failure} />
      <div class="buttons">
        <button ref={button} class={model.lacks ? '' : 'main'} disabled={isBusy} onClick={press}>
          {isBusy ? w.oneMoment : showsPlan ? w.splitIt : w.useIt}
        </button>
        {showsPlan && <button onClick={cancel}>{w.cancel}</button>}
      </div>
    </>
  );
}

function Actions({ model, isReranker }: { model: Model; isReranker?: boolean }) {
  const w = words.value;
  const { pull } = models.value;
  if (pull?.model === model.name && pull.running) {
    return (
      <>
        {pull.from && <p>{w.comesFrom(nameOf(pull.from))}</p>}
        <Action text={w.stop} run={() => change('/murmur/models/stop', {})} />
      </>
    );
  }
  const get = () => change('/murmur/models/pull', { model: model.name });
  const hasFailed = pull?.model === model.name && pull.error;
  if (!model.here) return <Action text={hasFailed ? w.retry : w.getIt} run={get} />;
  const remove = async () => {
    if (!confirm(w.deletesModel(model.name, model.in_use))) return;
    await change('/murmur/models/remove', { model: model.name });
  };
  return (
    <>
      {!isReranker && !model.damage && <Use model={model} />}
      {model.damage && model.source && <Action text={w.getAgain} run={get} />}
      {model.removable && !model.loading && <Action text={w.deleteModel} run={remove} />}
    </>
  );
}

/** Says where the model would run and how fast, or why it would not. */
function Outlook({ model }: { model: Model }) {
  const w = words.value;
  const { lacks, split = [], tokens_per_s: speed = 0, fits = true } = model;
  if (lacks) {
    return (
      <details class="lacks">
        <summary>{w.tooBigNow}</summary>
        <p>{say(sentence(lacks, model.lacks_coded))}</p>
      </details>
    );
  }
  const others = listed(split.slice(1).map((it) => nameOf(it.device)));
  const place = split.length ? w.splitWith(others) : fits ? w.fitsHere : w.tooBigModel;
  const unknown = models.value.measuring ? w.speedComes : w.speedUnknown;
  const pace = speed > 0 ? w.about(w.perSecond(speedText(speed))) : unknown;
  return <p class="outlook">{fits || split.length ? `${place} · ${pace}` : place}</p>;
}

/** Names all languages if they are few, and else the user's own and how many more. */
function languagesOf({ languages = [], language_count: count = 0 }: Model): string {
  const names = new Intl.DisplayNames(language.value, { type: 'language' });
  const own = [...new Set([spoken.value, 'en'])].filter((it) => languages.includes(it));
  const shown = count > languages.length ? own : [...new Set([...own, ...languages])];
  const named = shown.map((it) => names.of(it) ?? it);
  const more = count - named.length;
  return listed(more > 0 ? [...named, words.value.moreLanguages(more)] : named);
}

function Claims({ model }: { model: Model }) {
  const w = words.value;
  const strengths = (model.good_at ?? []).flatMap((it) => w.modelStrengths[it] ?? []);
  return (
    <>
      {strengths.length > 0 && <p>{w.madeFor(listed(strengths))}</p>}
      {(model.languages ?? []).length > 0 && <p>{w.inLanguages(languagesOf(model))}</p>}
    </>
  );
}

function stateOf(model: Model): string {
  const w = words.value;
  if (model.damage) return w.isDamaged;
  if (model.loading) return w.loading;
  if (!model.in_use) return '';
  return model.lacks ? w.waitsForMemory : w.inUse;
}

export function ModelCard({ model, isReranker }: { model: Model; isReranker?: boolean }) {
  const w = words.value;
  const all = models.value;
  const advice = adviceFor(all, spoken.value);
  const praise =
    (model.name === advice?.device && w.bestHere) ||
    (model.name === advice?.cluster && w.bestTogether);
  const pull = all.pull?.model === model.name ? all.pull : undefined;
  const state = stateOf(model);
  return (
    <li
      id={cardId(model.name)}
      class={`card model ${praise ? 'praised' : ''}`}
      aria-label={model.name}
      tabIndex={-1}
    >
      <h3>
        {model.name} {state && <small>{state}</small>}
      </h3>
      {praise && <p class="praise">{praise}</p>}
      {model.damage ? (
        <Alert failure={failing(model.damage, model.damage_coded)} />
      ) : (
        <p>{`${w.size(gigabytes(model.bytes))} · ${w.needs(gigabytes(model.memory_bytes))}`}</p>
      )}
      {!isReranker && !model.damage && <Outlook model={model} />}
      <Claims model={model} />
      <footer>
        {pull && <Pull pull={pull} />}
        {isLocal && <Actions model={model} isReranker={isReranker} />}
      </footer>
    </li>
  );
}
