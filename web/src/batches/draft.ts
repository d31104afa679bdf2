// The batch that is not started yet. Its settings outlast a reload of the tab; its file does not.
import { computed, effect, signal } from '@preact/signals';
import { NodeError } from '../coded.ts';
import { sizeOf } from '../documents/texts.ts';
import { words } from '../language.ts';
import { previewBatch } from '../node.ts';
import type { ModelChoice, Task } from './batch.ts';
import { type Settings, settingsOf, usualSettings } from './order.ts';
import { headBytes, type Kind, kindOf, previewOf, type Start } from './preview.ts';

/** The largest file that a node takes for a batch. */
const bytesMax = 200 * 2 ** 20;
const kept = 'murmur.batch';

interface Draft extends Settings {
  /** Undefined: the user has not chosen to paste. */
  pasted?: string;
}

function keptDraft(): Draft {
  try {
    return { ...usualSettings, ...(JSON.parse(sessionStorage.getItem(kept) ?? '{}') as object) };
  } catch {
    return usualSettings;
  }
}

export const draft = signal(keptDraft());
effect(() => {
  const json = JSON.stringify(draft.value);
  try {
    sessionStorage.setItem(kept, json);
  } catch {
    sessionStorage.removeItem(kept); // too much was pasted; an older draft would mislead
  }
});

export const edit = (changes: Partial<Draft>) => (draft.value = { ...draft.value, ...changes });

interface Chosen {
  file: File;
  start: Start;
}

export const chosen = signal<Chosen | undefined>(undefined);
/** Says why the file that was given last was not taken. */
export const trouble = signal<(() => string) | undefined>(undefined);
/** Whether the form has an earlier batch's settings. It shows them even without texts. */
export const isOpen = signal(false);
/** Rises whenever the form is to come into view and take the focus. */
export const calls = signal(0);

/** The user's own choices about the present texts. Undefined: the page guesses. */
export const chosenKind = signal<Kind | undefined>(undefined);
export const chosenEncoding = signal<string | undefined>(undefined);
export const chosenColumn = signal<string | undefined>(undefined);

export const hasTexts = computed(() => !!chosen.value || draft.value.pasted !== undefined);
/** Of a file that is not Unicode. The node gets it too, so that it reads what the preview shows. */
export const legacyEncoding = computed(() =>
  chosen.value?.start.guess ? (chosenEncoding.value ?? chosen.value.start.guess) : undefined,
);
const pasted = computed(() => draft.value.pasted?.slice(0, headBytes));
export const kind = computed(
  () =>
    chosenKind.value ??
    kindOf(chosen.value?.file.name ?? '', chosen.value?.start.text ?? pasted.value ?? ''),
);

/** Replaces what the page knows itself: a pasted table, or a file in a chosen encoding. */
const reread = signal<Start | undefined>(undefined);
const toReread = computed(() => {
  if (pasted.value !== undefined && kind.value === 'csv') return { file: new Blob([pasted.value]) };
  const encoding = chosenEncoding.value;
  return encoding && chosen.value ? { file: chosen.value.file, encoding } : undefined;
});

/** Makes the preview show the present texts. Rejects if the node does not read them. */
export async function updatePreview() {
  const wanted = toReread.value;
  const start = wanted && (await previewBatch(wanted.file, legacyEncoding.value));
  if (wanted === toReread.value) reread.value = start;
}

const typingPauseMs = 150;
effect(() => {
  if (!toReread.value || chosen.value) reread.value = undefined;
  const tell = () => (trouble.value = () => words.value.noPreview);
  const timer = setTimeout(() => void updatePreview().catch(tell), typingPauseMs);
  return () => clearTimeout(timer);
});

export const preview = computed(() => {
  const own = chosen.value?.start ?? { guess: '', text: pasted.value ?? '', table: [] };
  return previewOf(reread.value ?? own, kind.value);
});

/** The column with the text; "" stands for all. */
export const column = computed(() => {
  const { columns, wordiest } = preview.value;
  const wanted = chosenColumn.value;
  return wanted !== undefined && (wanted === '' || columns.includes(wanted)) ? wanted : wordiest;
});

/** Returns the texts as a file. Requires a chosen file or pasted text. */
export const fileToSend = () =>
  chosen.value?.file ?? new File([draft.value.pasted ?? ''], words.value.pastedName);

/** Rises whenever the texts are replaced, so that a slow look at a file cannot undo that. */
let version = 0;

/** Forgets the texts. Their kind and encoding stay only among reused settings. */
function dropTexts() {
  ++version;
  chosen.value = trouble.value = undefined;
  if (!isOpen.value) chosenKind.value = chosenEncoding.value = undefined;
  edit({ pasted: undefined });
}

/** Closes the form, and keeps the settings for the next batch. */
export function clearTexts() {
  isOpen.value = false;
  dropTexts();
}

export function beginPasting() {
  dropTexts();
  edit({ pasted: '' });
  ++calls.value;
}

/** Returns the start of a file, or a function that says why it is of no use. */
async function examined(file: File): Promise<Start | (() => string)> {
  if (file.size > bytesMax) return () => words.value.tooMuch(sizeOf(file.size), sizeOf(bytesMax));
  try {
    const start = await previewBatch(file);
    const isEmpty = file.size <= headBytes && !start.text.trim();
    return isEmpty ? () => words.value.emptyFile(file.name) : start;
  } catch (error) {
    if (!(error instanceof NodeError)) return () => words.value.notAFile(file.name);
    if (error.status === 400) return () => words.value.notPlainText(file.name);
    return () => words.value.noPreview;
  }
}

/** Takes a file in place of the present texts, which stay if it is of no use. */
export async function choose(files: File[]) {
  const [file] = files;
  const own = ++version;
  const found = file && files.length === 1 ? await examined(file) : () => words.value.oneFile;
  if (own !== version) return;
  if (typeof found === 'function') {
    trouble.value = found;
  } else {
    dropTexts();
    chosen.value = { file: file!, start: found };
  }
  ++calls.value;
}

/** Takes the file of a drop or a paste. Call it within the event. */
export function chooseTransferred(data: DataTransfer) {
  const entry = [...data.items].find((it) => it.kind === 'file')?.webkitGetAsEntry();
  if (!entry?.isDirectory) return void choose([...data.files]);
  trouble.value = () => words.value.notAFile(entry.name);
  ++calls.value;
}

/** Puts the settings of an earlier batch into the form. */
export function reuse(task: Task, models: ModelChoice) {
  edit(settingsOf(task, models));
  chosenColumn.value = task.format === 'lines' ? undefined : (task.column ?? '');
  chosenKind.value = task.format;
  chosenEncoding.value = task.encoding ?? undefined;
  isOpen.value = true;
  ++calls.value;
}
