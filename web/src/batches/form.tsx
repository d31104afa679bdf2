// The form that starts a batch.
import { signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { type Failure, failureOf } from '../coded.ts';
import { listed, words } from '../language.ts';
import { startBatch } from '../node.ts';
import { Alert } from '../saying.tsx';
import type { Order } from './batch.ts';
import { add } from './batches.ts';
import {
  chosen,
  clearTexts,
  column,
  draft,
  fileToSend,
  hasTexts,
  isOpen,
  kind,
  legacyEncoding,
  preview,
  trouble,
  updatePreview,
} from './draft.ts';
import { Choice, idOf, TextField } from './field.tsx';
import { faultOf, type Field, labelsIn, strayName, taskOf } from './order.ts';
import { Source } from './source.tsx';

/** The upload that is under way. It goes on while another view is shown. */
const sending = signal<{ name: string; sent: number; abort: AbortController } | undefined>(
  undefined,
);
const failure = signal<Failure | undefined>(undefined);

const chatEndpoint = '/v1/chat/completions';
const schemaExample = '{"type": "object", "properties": {"city": {"type": "string"}}}';

function order(): Order {
  const { models } = draft.value;
  if (kind.value === 'requests')
    return { endpoint: preview.value.endpoint ?? chatEndpoint, murmur: { models } };
  const task = { ...taskOf(draft.value, kind.value, column.value), encoding: legacyEncoding.value };
  return { endpoint: chatEndpoint, murmur: { models, task } };
}

function currentFault(): Field | undefined {
  if (draft.value.pasted?.trim() === '') return 'pasted';
  return kind.value === 'requests' ? undefined : faultOf(draft.value);
}

async function start() {
  const file = fileToSend();
  const abort = new AbortController();
  const onProgress = (sent: number) => (sending.value = { name: file.name, sent, abort });
  const warn = (event: Event) => event.preventDefault();
  const texts = () => chosen.value?.file ?? draft.value.pasted;
  const sentTexts = texts();
  addEventListener('beforeunload', warn);
  onProgress(0);
  failure.value = undefined;
  try {
    // A browser cannot read a file that was changed since it was chosen.
    const isReadable = await file
      .slice(0, 1)
      .arrayBuffer()
      .then(Boolean, () => false);
    if (!isReadable) return void (trouble.value = () => words.value.fileChanged(file.name));
    await updatePreview();
    add(await startBatch(file, order(), { signal: abort.signal, onProgress }));
    if (texts() === sentTexts) clearTexts();
  } catch (error) {
    if (!abort.signal.aborted) failure.value = failureOf(error);
  } finally {
    removeEventListener('beforeunload', warn);
    sending.value = undefined;
  }
}

/** Says where the texts go. It only warns of a wrong name, because the node reads the file. */
function PromptHint() {
  const w = words.value;
  const { columns, wordiest } = preview.value;
  const place = `{${column.value || wordiest || 'line'}}`;
  const isLines = kind.value === 'lines';
  // A field of JSON lines may first appear far down, or be nested.
  const knowsNames = isLines ? hasTexts.value : kind.value === 'csv';
  const stray = knowsNames && strayName(draft.value.prompt, isLines ? ['line', 'text'] : columns);
  if (stray) return <span class="failure">{w.strayName(`{${stray}}`, place)}</span>;
  return <>{wordiest && !column.value ? w.rowHint(place) : w.promptHint(place)}</>;
}

function TaskFields({ fault }: { fault?: Field }) {
  const w = words.value;
  const { form, labels, system } = draft.value;
  const found = labelsIn(labels).map(w.quoted);
  const [showsMore, setShowsMore] = useState(system !== '');
  useEffect(() => setShowsMore((before) => before || system !== ''), [system]);
  return (
    <>
      <TextField
        name="prompt"
        label={w.whatToDo}
        example={w.promptExample}
        hint={<PromptHint />}
        fault={fault}
      />
      <Choice name="form" legend={w.answerForm} titles={w.answerForms} hints={w.answerFormHints} />
      {form === 'labels' && (
        <TextField
          name="labels"
          label={w.labels}
          example={w.labelsExample}
          hint={found.length > 1 ? w.labelsAre(listed(found)) : w.labelsHint}
          fault={fault}
        />
      )}
      {form === 'schema' && (
        <TextField name="schema" label={w.schema} example={schemaExample} fault={fault} />
      )}
      <details open={showsMore} onToggle={(event) => setShowsMore(event.currentTarget.open)}>
        <summary>{w.more}</summary>
        <TextField name="system" label={w.systemPrompt} example={w.systemExample} />
      </details>
    </>
  );
}

function Buttons() {
  const w = words.value;
  const upload = sending.value;
  const leave = ({ currentTarget: { form } }: { currentTarget: HTMLButtonElement }) => {
    if (upload) return upload.abort.abort();
    failure.value = undefined;
    clearTexts();
    form?.querySelector('button')?.focus();
  };
  return (
    <div class="buttons">
      <Alert failure={failure.value} />
      {upload && <progress aria-label={w.uploading(upload.name)} value={upload.sent} />}
      <button class="main" aria-disabled={Boolean(upload)}>
        {upload ? w.oneMoment : w.startBatch}
      </button>
      {upload?.sent !== 1 && (
        <button type="button" onClick={leave}>
          {w.cancel}
        </button>
      )}
    </div>
  );
}

export function BatchForm() {
  const w = words.value;
  const [refused, setRefused] = useState<Field>();
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (sending.value) return;
    if (!hasTexts.value) {
      trouble.value = () => words.value.noTextsYet;
      return (event.currentTarget as HTMLElement).querySelector('button')?.focus();
    }
    const found = currentFault();
    setRefused(found);
    if (found) document.getElementById(idOf(found))?.focus();
    else void start();
  };
  // A complaint stays only until its field is mended.
  const fault = refused === currentFault() ? refused : undefined;
  return (
    <form class="card new-batch" aria-label={w.newBatch} onSubmit={submit}>
      <Source fault={fault} />
      {(hasTexts.value || isOpen.value) && (
        <>
          {kind.value !== 'requests' && <TaskFields fault={fault} />}
          <Choice
            name="models"
            legend={w.whichModels}
            titles={w.modelChoices}
            hints={w.modelChoiceHints}
          />
          <Buttons />
        </>
      )}
    </form>
  );
}
