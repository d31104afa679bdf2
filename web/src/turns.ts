// The turns of a chat, and their versions. Pure: no page, no network.
import type { Answer } from './answer.ts';
import type { Failure } from './coded.ts';
import type { ChatFile } from './documents/files.ts';
import type { Question } from './node.ts';

/** A question with all that the user gave with it. */
export interface Asked {
  question: string;
  pictures: string[]; // data: URLs
  files?: ChatFile[];
  /** The names of files that were attached, but that the node refused. */
  refused?: string[];
  /** Whether the user wants all of the documents read, whatever the plan. */
  readsAll?: boolean;
  /** Whether the devices vote on it, whatever the plan. */
  settles?: boolean;
}

export interface Turn extends Asked {
  /** Nobody can guess it, and the node holds the answer under it. Old turns have their index. */
  id: string;
  /** When it was asked, in ms since 1970; always later than the turns before it. */
  at: number;
  /** The turn of which it is a further version. */
  insteadOf?: string;
  /** The further version after which it was asked, directly or not. */
  follows?: string;
  /** When this version was last chosen to be shown. */
  chosen?: number;
  /** How many later turns this version has put out of view. */
  setAside?: number;
  /** The model or plan, and its options. */
  to?: Omit<Question, 'messages'>;
  /** The model that the user has named. */
  model?: string;
  /** Whether the user chose that no other device gets it. */
  staysHere?: boolean;
  answer: Answer;
  /** How many pieces of the node's stream the answer has. */
  pieces?: number;
  seconds?: number; // undefined while the answer is written
  /** "" is a connection that broke off; anything else the node's own words. */
  failure?: string;
  /** The codes of that failure. */
  cause?: Failure;
  /** The user's verdict on the answer, which the node has taken. */
  isRight?: boolean;
  stopped?: boolean;
  /** The files for lack of which it has no answer: the node and the browser have lost them. */
  missing?: ChatFile[];
  /** Whether it came from a file. Its answer then has no links, pictures or HTML. */
  isImported?: boolean;
}

export interface Chat {
  /** Nobody can guess it. The node knows by it what its models have read of the chat. */
  id: string;
  changed: number; // ms since 1970
  /** All versions of all turns, the oldest first. */
  all: Turn[];
  /** Those that are shown. */
  turns: Turn[];
  /** The system prompt, which is sent with each question. */
  system?: string;
}

export const isRunning = (turn: Turn) => turn.seconds === undefined;

/** Returns the id of a turn's first version. */
export const placeOf = (turn: Turn) => turn.insteadOf ?? turn.id;
export const versionsOf = (all: Turn[], turn: Turn) =>
  all.filter((it) => placeOf(it) === placeOf(turn));

/** Returns the `follows` of a question that is asked after this turn. */
export const lineAfter = (turn?: Turn) => (turn?.insteadOf ? turn.id : turn?.follows);

/** Returns the chosen version of each turn, with the turns that followed it. */
export function shownTurns(all: Turn[]): Turn[] {
  const lineOf = (id?: string) => all.filter((it) => !it.insteadOf && it.follows === id);
  const rank = (it: Turn) => it.chosen ?? it.at;
  const shown: Turn[] = [];
  for (let rest = lineOf(); rest[0] && shown.length < all.length; ) {
    const turn = versionsOf(all, rest[0]).reduce((a, b) => (rank(b) > rank(a) ? b : a));
    shown.push(turn);
    rest = turn.insteadOf ? lineOf(turn.id) : rest.slice(1);
  }
  return shown;
}

/** Returns the turns after which a turn was asked, whichever versions are shown. */
export function turnsBefore(all: Turn[], turn: Turn): Turn[] {
  const first = all.find((it) => it.id === placeOf(turn)) ?? turn;
  const line = all
    .slice(0, all.indexOf(first))
    .filter((it) => !it.insteadOf && it.follows === first.follows);
  const start = all.find((it) => it.id === first.follows && it.at < first.at);
  return start ? [...turnsBefore(all, start), start, ...line] : line;
}
