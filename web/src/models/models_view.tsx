import { useAttempt } from '../attempt.ts';
import { devices } from '../devices/cluster.ts';
import { words } from '../language.ts';
import { change, isLocal } from '../node.ts';
import { Alert } from '../saying.tsx';
import { type Model, fits, models, speedOf } from './models.ts';

const gigabytes = (bytes: number) => (bytes / 1e9).toFixed(bytes < 1e9 ? 2 : 1);

/** A button whose failure is shown beside it. */
function Action({
  text,
  run,
  main,
}: {
  text: string;
  run: () => Promise<unknown>;
  main?: boolean;
}) {
  const { attempt, isBusy, failure } = useAttempt();
  return (
    <>
      <Alert failure={failure} />
      <button class={main ? 'main' : ''} disabled={isBusy} onClick={() => void attempt(run)}>
        {isBusy ? words.value.oneMoment : text}
      </button>
    </>
  );
}

function Row({ model, isReranker }: { model: Model; isReranker?: boolean }) {
  const w = words.value;
  const all = models.value;
  const own = devices.value.find((it) => it.isOwn);
  const speed = isReranker ? 0 : speedOf(model, all, own?.speed ?? 0);
  const use = async () => {
    const breaksOff = (own?.running ?? 0) > 0;
    if (breaksOff && !confirm(w.breaksOff)) return;
    await change('/murmur/models/use', { model: model.name });
  };
  const pull = all.pull?.model === model.name ? all.pull : undefined;
  const about = [
    w.size(gigabytes(model.bytes)),
    fits(model, all) ? w.needs(gigabytes(model.memory_bytes)) : w.tooBigModel,
    ...(speed > 0 ? [w.about(w.perSecond(speed.toFixed(speed < 10 ? 1 : 0)))] : []),
  ];
  return (
    <li class="card model" aria-label={model.name}>
      <h2>
        {model.name}{' '}
        {(model.in_use || model.loading) && <small>{model.in_use ? w.inUse : w.loading}</small>}
      </h2>
      <p>{about.join(' · ')}</p>
      {pull?.error && <Alert failure={{ message: pull.error, coded: pull.error_coded }} />}
      {!isLocal ? null : pull?.running ? (
        <>
          <progress aria-label={w.getting(model.name)} max={pull.whole || 1} value={pull.done} />
          <Action text={w.stop} run={() => change('/murmur/models/stop', {})} />
        </>
      ) : model.here ? (
        !isReranker && !model.in_use && !model.loading && <Action main text={w.useIt} run={use} />
      ) : (
        <Action text={w.getIt} run={() => change('/murmur/models/pull', { model: model.name })} />
      )}
    </li>
  );
}

export function ModelsView() {
  const w = words.value;
  const { rerankers = [] } = models.value;
  return (
    <main class="devices" tabIndex={0}>
      <h2>{w.models}</h2>
      <p class="about">{w.modelsHint}</p>
      <ul class="cards">
        {models.value.models.map((model) => (
          <Row key={model.name} model={model} />
        ))}
      </ul>
      {rerankers.length > 0 && (
        <>
          <h2>{w.forDocuments}</h2>
          <p class="about">{w.aboutReranker}</p>
          <ul class="cards">
            {rerankers.map((model) => (
              <Row key={model.name} model={model} isReranker />
            ))}
          </ul>
        </>
      )}
    </main>
  );
}
