// The question that is not sent yet. It stays while another view or chat is shown.
import { signal } from '@preact/signals';
import { shownId } from '../chats.ts';
import { attach, attachments } from '../documents/attachments.ts';
import { filesIn, filesMax } from '../documents/folders.ts';
import { listed, words } from '../language.ts';
import { PerChat } from './per_chat.ts';
import { readPicture } from './pictures.ts';

export const draft = new PerChat('');
export const pictures = new PerChat<string[]>([]);
/** Says what was given last but is not attached. */
export const trouble = new PerChat('');
/** Whether a member's model can read pictures. */
export const canSee = signal(false);

export async function addPictures(files: File[], chat = shownId.value) {
  const read = await Promise.all(files.map(readPicture));
  const good = read.filter((url) => url !== undefined);
  // Only Safari reads an iPhone's photos. In other browsers the node gets the files themselves.
  if (files.some((it, i) => !read[i] && /[./]hei[cf]\b/i.test(`${it.name} ${it.type}`))) {
    for (const file of files) attach(chat, file.name, file);
    return;
  }
  if (good.length < read.length) trouble.set(chat, words.value.tooBig);
  pictures.set(chat, [...pictures.of(chat), ...good]);
}

const picturesMax = 4;

/** Attaches a few pictures as such if a model can see. Anything else becomes documents. */
export function addFiles(files: { name: string; file: File }[], chat = shownId.value) {
  const areFew =
    pictures.of(chat).length + files.length <= picturesMax && !attachments.of(chat).length;
  const chosen = files.map((it) => it.file);
  trouble.set(chat, '');
  if (canSee.value && areFew && chosen.every((it) => it.type.startsWith('image/')))
    void addPictures(chosen, chat);
  else for (const { name, file } of files) attach(chat, name, file);
}

const namedMax = 5;

/** Attaches the files of a drop or a paste. Call it within the event. */
export async function addTransferred(data: DataTransfer) {
  const w = words.value;
  const chat = shownId.value; // another one may be shown before a folder is listed
  const { files, skipped, isTooMany } = await filesIn(data);
  if (isTooMany) {
    trouble.set(chat, w.tooManyFiles(filesMax));
    return;
  }
  addFiles(files, chat);
  const more = skipped.length > namedMax ? [w.others(skipped.length - namedMax)] : [];
  if (skipped.length) trouble.set(chat, w.skipped(listed([...skipped.slice(0, namedMax), ...more])));
  else if (files.length === 0) trouble.set(chat, w.noFiles);
}

export function addPasted(text: string) {
  attach(shownId.value, words.value.pastedName, new Blob([text]), text);
}
