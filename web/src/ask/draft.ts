// The question that is not sent yet. It outlasts a reload, and a visit to another view or chat.
import { signal } from '@preact/signals';
import { shownId } from '../chats.ts';
import { attach, attachments } from '../documents/attachments.ts';
import { filesIn, filesMax } from '../documents/folders.ts';
import { listed, words } from '../language.ts';
import { PerChat } from './per_chat.ts';
import { readPicture } from './pictures.ts';

export const draft = new PerChat('', { name: 'draft' });
export const pictures = new PerChat<string[]>([], { name: 'pictures' });
/** Says what was given last but is not attached. */
export const trouble = new PerChat('');
/** Whether a member's model can read pictures. */
export const canSee = signal(false);

/** How many folders are being listed, and pictures read, before they can be attached. */
export const preparing = new PerChat(0);

/** Counts work in `preparing` until what it has found is attached. */
function prepare(chat: string, work: Promise<void>) {
  const count = (change: number) => preparing.set(chat, preparing.of(chat) + change);
  count(1);
  void work.finally(() => count(-1));
}

export const addPictures = (files: File[], chat = shownId.value) =>
  prepare(chat, readPictures(files, chat));

async function readPictures(files: File[], chat: string) {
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
    addPictures(chosen, chat);
  else for (const { name, file } of files) attach(chat, name, file);
}

const namedMax = 5;

/** Attaches the files of a drop or a paste. Call it within the event. */
export const addTransferred = (data: DataTransfer) => prepare(shownId.value, addFound(data));

async function addFound(data: DataTransfer) {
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
