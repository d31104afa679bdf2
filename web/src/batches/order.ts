// Turns the form's settings into a batch's, and back. Pure: no page, no network.
import type { Format, ModelChoice, Task } from './batch.ts';

/** The form's fields, as they were typed. */
export interface Settings {
  prompt: string;
  system: string;
  form: 'text' | 'labels' | 'schema';
  labels: string;
  schema: string;
  models: ModelChoice;
}

export const usualSettings: Settings = {
  prompt: '',
  system: '',
  form: 'text',
  labels: '',
  schema: '',
  models: 'agreeing',
};

/** Returns the labels, each once. Several lines have one each; a single line has commas. */
export function labelsIn(text: string): string[] {
  const parts = text.trim().split(text.trim().includes('\n') ? '\n' : /[,;，；、]/);
  return [...new Set(parts.map((it) => it.trim()).filter(Boolean))];
}

/** Returns the JSON object that a text is, or undefined. */
export function objectIn(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isObject ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the first name in braces that is none of `known`. Double braces are plain text. */
export function strayName(prompt: string, known: string[]): string | undefined {
  const plain = (name: string) => name.trim().toLowerCase().replaceAll('_', '-');
  const names = [...prompt.matchAll(/\{\{[^{}":\n]+\}\}|\{(?! )([^{}":\n]+)\}/g)];
  return names.map((it) => it[1]).find((it) => it && !known.map(plain).includes(plain(it)));
}

export type Field = 'pasted' | 'prompt' | 'labels' | 'schema';

/** Returns the first field that keeps the settings from being a task. */
export function faultOf({ prompt, form, labels, schema }: Settings): Field | undefined {
  if (!prompt.trim()) return 'prompt';
  if (form === 'labels' && labelsIn(labels).length < 2) return 'labels';
  if (form === 'schema' && !objectIn(schema)) return 'schema';
}

/** Returns the task. Requires settings without a fault. */
export const taskOf = (settings: Settings, format: Format, column: string): Task => ({
  prompt: settings.prompt.trim(),
  format,
  ...(column && { column }),
  ...(settings.system.trim() && { system: settings.system.trim() }),
  ...(settings.form === 'labels' && { labels: labelsIn(settings.labels) }),
  ...(settings.form === 'schema' && { schema: objectIn(settings.schema) }),
});

export const settingsOf = (task: Task, models: ModelChoice): Settings => ({
  prompt: task.prompt,
  system: task.system ?? '',
  form: task.labels?.length ? 'labels' : task.schema ? 'schema' : 'text',
  labels: task.labels?.join('\n') ?? '',
  schema: task.schema ? JSON.stringify(task.schema, undefined, 2) : '',
  models,
});
