// The ways to use the household's devices, with a picture of who does what in each.
import { useEffect, useRef, useState } from 'preact/hooks';
import { useAttempt } from '../attempt.ts';
import { type Coded, type Failure, failureOf } from '../coded.ts';
import { spoken, words } from '../language.ts';
import { Download } from '../models/download.tsx';
import { failing, gigabytes } from '../models/models.ts';
import { change, look } from '../node.ts';
import { Alert, say, Why } from '../saying.tsx';
import { seen } from '../visible.ts';
import { devices, nameOf } from './cluster.ts';

interface Part {
  device: string;
  roles: string[];
  model: string;
  guesser: string;
  lent_bytes: number;
  while_asleep: string;
  command: string;
}

interface Arrangement {
  model: string;
  recommended: boolean;
  tokens_per_s: number;
  page_s: number;
  ten_pages_s: number;
  download_bytes: number;
  first_model: string;
  first_download_bytes: number;
  parts: Part[];
}

interface Step {
  device: string;
  step: string;
  file: string;
  percent: number;
  file_bytes?: number;
  error: string;
  error_coded?: Coded;
}

interface Arrangements {
  measuring: boolean;
  present: Arrangement | null;
  chosen: Arrangement | null;
  offers: Arrangement[];
  progress: Step[];
  hub_error?: string;
  hub_error_coded?: Coded;
  reason_coded?: Coded;
  own_models: { model: string; label: string; tokens_per_s: number; obstacle: string }[];
}

const wordsPerToken = 0.75;

const isOwn = ({ device }: { device: string }) =>
  devices.value.some((it) => it.isOwn && it.id === device);

function Picture({ plan }: { plan: Arrangement }) {
  const w = words.value;
  const speed = (plan.tokens_per_s * wordsPerToken).toFixed(1);
  return (
    <>
      <p>
        {w.arrangedSpeed(speed, Math.ceil(plan.page_s))}{' '}
        {plan.ten_pages_s >= 6 && w.arrangedTenPages((plan.ten_pages_s / 60).toFixed(1))}{' '}
        {plan.download_bytes > 0 && w.arrangedDownload(w.size(gigabytes(plan.download_bytes)))}
      </p>
      {plan.first_model && (
        <p>
          {w.firstModel(
            plan.first_model,
            plan.model,
            w.size(gigabytes(plan.download_bytes - plan.first_download_bytes)),
          )}
        </p>
      )}
      <div class="roles">
        {plan.parts.map((part) => (
          <div key={part.device}>
            <b>{nameOf(part.device)}</b> {part.roles.map((it) => w.partRoles[it] ?? it).join(' · ')}
            <p>{[part.model, part.guesser].filter(Boolean).join(' + ')}</p>
            {plan.parts.length > 1 && part.while_asleep !== plan.model && (
              <p>{part.while_asleep ? w.whileAsleep(part.while_asleep) : w.noneWhileAsleep}</p>
            )}
            {part.command && isOwn(part) && (
              <p>
                {part.command.includes(' --model ') && w.takesOwnPart}{' '}
                {part.command.includes(' --lend ') &&
                  w.lendsOwnPart(w.size(gigabytes(part.lent_bytes)))}
              </p>
            )}
            {part.command && !isOwn(part) && (
              <p>
                {w.startItWith} <code>{part.command}</code>
              </p>
            )}
          </div>
        ))}
      </div>
    </>
  );
}

function Progress({ steps }: { steps: Step[] }) {
  const w = words.value;
  return (
    <div role="status">
      {steps.map(({ device, step, file, percent, file_bytes, error, error_coded }) => {
        const trouble = failing(error, error_coded);
        const said =
          step === 'owner' && isOwn({ device }) ? w.waitsForYou : (w.partSteps[step] ?? step);
        return (
          <div key={device}>
            <p>
              <b>{nameOf(device)}</b> {said} {file}
            </p>
            {step === 'downloads' ? (
              <Download name={file} percent={percent} bytes={file_bytes} trouble={trouble} />
            ) : (
              <Alert failure={trouble} />
            )}
          </div>
        );
      })}
    </div>
  );
}

/** With `isFirst` it shows only the recommendation, which leaves the choice to the cluster. */
export function Offers({ isFirst = false }: { isFirst?: boolean }) {
  const w = words.value;
  // English may be only the page's default, so it leaves the language to the household.
  const language = spoken.value === 'en' ? '' : spoken.value;
  const path = `/murmur/arrangements?language=${language}&first=${isFirst}&offered=true` as const;
  const [view, setView] = useState<Arrangements>();
  const [lost, setLost] = useState<Failure>();
  const { attempt, isBusy, failure } = useAttempt();
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const shown = new AbortController();
    const follow = async () => {
      while (!shown.signal.aborted) {
        await look(path).then(
          (found) => (setView(found as Arrangements), setLost(undefined)),
          (error: unknown) => setLost(failureOf(error)),
        );
        await new Promise((resolve) => setTimeout(resolve, 2000));
        await seen();
      }
    };
    void follow();
    return () => shown.abort();
  }, [path]);
  const offers = view?.offers.filter((it) => it.recommended || !isFirst) ?? [];
  // Somebody who is using the keyboard means the next key for something else.
  const hasTyped = useRef(false);
  useEffect(() => {
    const note = () => (hasTyped.current = true);
    addEventListener('keydown', note);
    return () => removeEventListener('keydown', note);
  }, []);
  useEffect(() => {
    const isInUse = hasTyped.current || document.activeElement?.matches('button, input, select');
    if (isFirst && !isInUse) button.current?.focus();
  }, [isFirst, offers.length]);
  if (lost && !view) return isFirst ? null : <Alert failure={lost} />;
  if (!view || view.measuring) return isFirst ? null : <p>{w.measuringDevices}</p>;
  const send = (body: object, own = false) =>
    attempt(async () => setView((await change(`${path}&own=${own}`, body)) as Arrangements));
  const { chosen } = view;
  // Only a button beside an arrangement's picture agrees to this device's part in it.
  const take = (model: string) => send({ model }, true);
  const title = (plan: Arrangement, index: number) => {
    if (plan.recommended) return w.arrangedRecommended;
    if (index === offers.length - 1) return w.arrangedBest;
    return index === 0 ? w.arrangedQuick : w.arrangedBetween;
  };
  return (
    <>
      {view.progress.some((it) => it.step !== 'done') && (
        <>
          <Progress steps={view.progress} />
          {chosen && view.progress.some((it) => isOwn(it) && it.step === 'owner') && (
            <section class="card arrangements">
              <Picture plan={chosen} />
              <button disabled={isBusy} onClick={() => void take(chosen.model)}>
                {w.takeArrangement}
              </button>
            </section>
          )}
          {view.progress.some((it) => it.step === 'failed') && (
            <button disabled={isBusy} onClick={() => void send({ model: chosen!.model })}>
              {w.retry}
            </button>
          )}{' '}
          <button disabled={isBusy} onClick={() => void send({ cancel: true })}>
            {w.cancelArrangement}
          </button>
        </>
      )}
      <Alert failure={failure ?? lost} />
      {view.hub_error && view.progress.every((it) => it.step === 'done') && (
        <div class="notice hub">
          <p>{w.hubFails}</p>
          <Alert failure={failing(view.hub_error, view.hub_error_coded)} />
          <button disabled={isBusy} onClick={() => void send({ retry: true })}>
            {isBusy ? w.oneMoment : w.retry}
          </button>
        </div>
      )}
      {offers.length === 0 && !view.hub_error && <p>{w.nothingFits}</p>}
      <div class="cards arrangements">
        {view.present && !isFirst && (
          <section class="card">
            <h3>{w.arrangedNow(view.present.model)}</h3>
            <Picture plan={view.present} />
          </section>
        )}
        {offers.map((plan, index) => (
          <section class="card" key={plan.model}>
            <h3>{title(plan, index)(plan.model)}</h3>
            <Picture plan={plan} />
            {plan.recommended && view.reason_coded && <p>{say(view.reason_coded)}</p>}
            {isFirst && <p>{w.leavesChoice}</p>}
            <button ref={button} disabled={isBusy} onClick={() => void take(plan.model)}>
              {w.takeArrangement}
            </button>
          </section>
        ))}
      </div>
      {view.own_models.length > 0 && <h3>{w.ownModels}</h3>}
      {view.own_models.map(({ model, label, tokens_per_s: speed, obstacle }) => (
        <div key={label} class="own-model">
          {speed > 0 ? (
            <button disabled={isBusy} onClick={() => void send({ model })}>
              {w.useOwnModel(label, (speed * wordsPerToken).toFixed(1))}
            </button>
          ) : (
            <>
              {w.cannotRun(label)} {obstacle && <Why failure={{ message: obstacle }} />}
            </>
          )}
        </div>
      ))}
    </>
  );
}

/** Looking makes all devices measure their speed, so it waits for a click. */
export function Arrange() {
  const [isOpen, setOpen] = useState(false);
  return (
    <div class="arrange">
      <button aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {words.value.arrange}
      </button>
      {isOpen && <Offers />}
    </div>
  );
}
