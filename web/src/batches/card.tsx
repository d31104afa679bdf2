// One batch: how far it is, which devices work on it, and what can be done with it.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Confirmed } from '../confirmed.tsx';
import { nameOf } from '../devices/cluster.ts';
import { Bar } from '../devices/skills.tsx';
import { counted, percent, words } from '../language.ts';
import { Why } from '../saying.tsx';
import {
  type BadLine,
  type Batch,
  canBeCancelled,
  hasEnded,
  isFlawed,
  linesEnded,
  linesFailed,
  waits,
} from './batch.ts';
import { cancel, listFailure, remove, wantsFocus } from './batches.ts';
import { reuse } from './draft.ts';
import { Download, FirstResults } from './results.tsx';
import { amountOf, flawsOf, paceOf, partOf, startOf, statusOf, titleOf } from './texts.ts';

function Progress({ batch }: { batch: Batch }) {
  const { total } = batch.request_counts;
  if (total === 0) return null;
  const facts = [amountOf(batch), ...flawsOf(batch), ...(listFailure.value ? [] : paceOf(batch))];
  return (
    <div class="extent">
      <div
        role="progressbar"
        aria-label={titleOf(batch)}
        aria-valuemax={total}
        aria-valuenow={linesEnded(batch)}
        aria-valuetext={amountOf(batch)}
      >
        <Bar share={linesEnded(batch) / total} />
      </div>
      <p class="facts">
        {facts.map((it, index) => (
          <span key={index}>{it}</span>
        ))}
      </p>
    </div>
  );
}

function Members({ batch }: { batch: Batch }) {
  const w = words.value;
  const all = batch.murmur.members.reduce((sum, it) => sum + it.lines, 0);
  const shown = batch.murmur.members.filter(
    (it) => !hasEnded(batch) || it.lines > 0 || it.state === 'left_out',
  );
  if (shown.length === 0) return null;
  return (
    <ul class="members" aria-label={w.deviceShares}>
      {shown.map((member) => {
        const share = member.lines / (all || 1);
        const name = nameOf(member.name);
        return (
          <li key={member.name}>
            <span>
              <bdi>{name === member.name ? member.display_name || name : name}</bdi>{' '}
              <small>{member.model}</small>
            </span>
            <span class="lines">
              {w.lineCount(counted(member.lines))} · {percent(share)}
            </span>
            <Bar share={share} />
            <div class="part">{partOf(member, batch)}</div>
          </li>
        );
      })}
    </ul>
  );
}

const failureIn = ({ message, code, message_coded }: BadLine) => ({
  message,
  code,
  coded: message_coded,
});

function BadLines({ batch }: { batch: Batch }) {
  const w = words.value;
  const errors = batch.errors?.data ?? [];
  const failed = linesFailed(batch);
  const list = errors.length > 0 && (
    <ul class="bad-lines" tabIndex={0} aria-label={w.badLines}>
      {errors.map((error, index) => (
        <li key={index}>
          {!!error.line && <b>{w.lineAndField(error.line, error.param ?? '')} </b>}
          <Why failure={failureIn(error)} />
        </li>
      ))}
    </ul>
  );
  if (batch.status === 'failed') return <div class="failure">{list}</div>;
  if (!list && failed === 0) return null;
  return (
    <details>
      <summary class="failure">
        {w.badLines} ({counted(Math.max(failed, errors.length))})
      </summary>
      {list}
      {failed > errors.length && <p>{w.errorsInResults}</p>}
    </details>
  );
}

function Settings({ batch }: { batch: Batch }) {
  const w = words.value;
  const { task, models } = batch.murmur;
  const rows = [
    [w.prompt, task?.prompt],
    [w.systemPrompt, task?.system],
    [w.readAs, task && w.fileKinds[task.format]],
    [w.encoding, task?.encoding],
    [w.column, task?.column],
    [w.labels, task?.labels?.join('\n')],
    [w.schema, task?.schema && JSON.stringify(task.schema)],
    [w.whichModels, w.modelChoices[models]],
  ].filter(([, text]) => text);
  return (
    <details>
      <summary>{w.batchSettings}</summary>
      <dl>
        {rows.map(([name, text]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd dir="auto">{text}</dd>
          </div>
        ))}
      </dl>
      {task && <button onClick={() => reuse(task, models)}>{w.useAgain}</button>}
    </details>
  );
}

function Actions({ batch }: { batch: Batch }) {
  const w = words.value;
  return (
    <footer>
      {batch.status !== 'failed' && linesEnded(batch) > 0 && <Download batch={batch} />}
      {canBeCancelled(batch) && (
        <Confirmed
          label={w.cancelBatch}
          warning={w.cancelsForGood}
          yes={w.reallyCancel}
          run={() => cancel(batch.id)}
        />
      )}
      {hasEnded(batch) && (
        <Confirmed
          label={w.remove}
          warning={batch.murmur.task ? w.deletesForGood : w.deletesResults}
          yes={w.reallyDelete}
          run={() => remove(batch.id)}
        />
      )}
    </footer>
  );
}

export function BatchCard({ batch }: { batch: Batch }) {
  const { trouble, trouble_coded, task } = batch.murmur;
  const title = useRef<HTMLHeadingElement>(null);
  const takesFocus = wantsFocus.value === batch.id;
  useLayoutEffect(() => {
    if (!takesFocus) return;
    title.current?.focus();
    wantsFocus.value = '';
  }, [takesFocus]);
  const givesWay = trouble_coded?.id === 'batch_gives_way';
  const isStopped = hasEnded(batch) || waits(batch);
  const look =
    batch.status === 'completed' && !isFlawed(batch) ? '' : isStopped ? 'stopped' : 'busy';
  return (
    <li class={`card batch ${look}`} aria-label={titleOf(batch)}>
      <header>
        <h3 ref={title} tabIndex={-1}>
          <bdi>{titleOf(batch)}</bdi> <small>{startOf(batch)}</small>
        </h3>
        <p class="state">{statusOf(batch)}</p>
      </header>
      {task && (
        <p class="asked" dir="auto">
          {task.prompt}
        </p>
      )}
      {trouble && (
        // Giving way to questions is usual, and may begin and end every few seconds.
        <div class={givesWay ? 'about' : 'notice'} role={givesWay ? undefined : 'alert'}>
          <Why failure={{ message: trouble, coded: trouble_coded ?? undefined }} />
        </div>
      )}
      <Progress batch={batch} />
      <Members batch={batch} />
      <div class="folds">
        <BadLines batch={batch} />
        {task && batch.request_counts.completed > 0 && <FirstResults batch={batch} task={task} />}
        <Settings batch={batch} />
      </div>
      <Actions batch={batch} />
    </li>
  );
}
