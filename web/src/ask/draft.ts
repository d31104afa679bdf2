// The question that is not sent yet. It stays while another view is shown.
import { signal } from '@preact/signals';
import { attach, attachments } from '../documents/attachments.ts';
import { filesIn, filesMax } from '../documents/folders.ts';
import { listed, words } from '../language.ts';
import { readPicture } from './pictures.ts';

export const draft = signal('');
export const pictures = signal<string[]>([]);
/** Says what was given last but is not attached. */
export const trouble = signal('');
/** Whether a member's model can read pictures. */
export const canSee = signal(false);

export async function addPictures(files: File[]) {
  const read = await Promise.all(files.map(readPicture));
  const good = read.filter((url) => url !== undefined);
  // Only Safari reads an iPhone's photos. In other browsers the node gets the files themselves.
  if (files.some((it, i) => !read[i] && /[./]hei[cf]\b/i.test(`${it.name} ${it.type}`))) {
    for (const file of files) attach(file.name, file);
    return;
  }
  if (good.length < read.length) trouble.value = words.value.tooBig;
  pictures.value = [...pictures.value, ...good];
}

const picturesMax = 4;

/** Attaches a few pictures as such if a model can see. Anything else becomes documents. */
export function addFiles(files: { name: string; file: File }[]) {
  const areFew = pictures.value.length + files.length <= picturesMax && !attachments.value.length;
  trouble.value = '';
  if (canSee.value && areFew && files.every((it) => it.file.type.startsWith('image/')))
    void addPictures(files.map((it) => it.file));
  else for (const { name, file } of files) attach(name, file);
}

const namedMax = 5;

/** Attaches the files of a drop or a paste. Call it within the event. */
export async function addTransferred(data: DataTransfer) {
  const w = words.value;
  const { files, skipped, isTooMany } = await filesIn(data);
  if (isTooMany) {
    trouble.value = w.tooManyFiles(filesMax);
    return;
  }
  addFiles(files);
  const more = skipped.length > namedMax ? [w.others(skipped.length - namedMax)] : [];
  if (skipped.length) trouble.value = w.skipped(listed([...skipped.slice(0, namedMax), ...more]));
  else if (files.length === 0) trouble.value = w.noFiles;
}

export function addPasted(text: string) {
  attach(words.value.pastedName, new Blob([text]), text);
}
