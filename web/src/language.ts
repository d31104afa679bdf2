// The language of the page. Its texts are in words/, each in every language.
import { computed, signal } from '@preact/signals';
import * as answers from './words/answers.ts';
import * as arrangements from './words/arrangements.ts';
import * as asking from './words/asking.ts';
import * as batchForm from './words/batch_form.ts';
import * as batches from './words/batches.ts';
import * as devices from './words/devices.ts';
import * as documents from './words/documents.ts';
import * as errors from './words/errors.ts';
import * as frame from './words/frame.ts';
import * as models from './words/models.ts';

const wordsIn = (name: 'en' | 'hant' | 'hans') => ({
  ...frame[name],
  ...asking[name],
  ...answers[name],
  ...documents[name],
  ...batchForm[name],
  ...batches[name],
  ...devices[name],
  ...models[name],
  ...arrangements[name],
  ...errors[name],
});

export const languages = {
  en: wordsIn('en'),
  'zh-Hant': wordsIn('hant'),
  'zh-Hans': wordsIn('hans'),
};
export type Language = keyof typeof languages;

const kept = 'murmur.language';

function preferred(): Language {
  const chosen = localStorage.getItem(kept);
  if (chosen && Object.keys(languages).includes(chosen)) return chosen as Language;
  const wanted = navigator.languages.find((tag) => /^(en|zh)\b/.test(tag));
  if (!wanted?.startsWith('zh')) return 'en';
  return /^zh-(Hant|TW|HK|MO)\b/i.test(wanted) ? 'zh-Hant' : 'zh-Hans';
}

export const language = signal<Language>(preferred());
export const words = computed(() => languages[language.value]);
/** The user's language without its script, as the node names the languages of models. */
export const spoken = computed(() => language.value.split('-')[0]!);
/** The script in which the user probably asks, by the node's name for it. */
export const script = computed(() => (language.value === 'en' ? 'latin' : 'chinese'));

/** Returns names as a sentence has them: "desk, attic and pi". */
export const listed = (names: string[]) => new Intl.ListFormat(language.value).format(names);

/** Returns a share from 0 to 1 as "62%". */
export const percent = (share: number) =>
  new Intl.NumberFormat(language.value, { style: 'percent' }).format(share);

/** Returns a number as "12,500". */
export const counted = (count: number) => count.toLocaleString(language.value);

export function setLanguage(next: Language) {
  localStorage.setItem(kept, next);
  language.value = next;
}
