// Sentences of the node, which come as a code with values. Pure: no page, no network.

export type Value = number | string | Coded | Value[];

export interface Coded {
  /** Its code; null: it has none. */
  id: string | null;
  values?: Record<string, Value>;
  /** The node's English. */
  text: string;
}

/** An error of the node, as a chat keeps it. */
export interface Failure {
  /** Empty: the connection failed, or the response had no message. */
  message: string;
  status?: number;
  /** The general code, as in docs/api/errors.md. */
  code?: string;
  coded?: Coded;
}

/** The `error` of a response or of a stream's piece. */
export interface ErrorBody {
  message?: string;
  code?: string | null;
  message_coded?: Coded;
}

/** A request that the node refused or that never reached it. */
export class NodeError extends Error {
  readonly code: string;
  readonly coded?: Coded;

  constructor(
    body: ErrorBody = {},
    readonly status = 0,
  ) {
    super(body.message ?? '');
    this.code = body.code ?? '';
    this.coded = body.message_coded;
  }

  /** Whether the same request may succeed later: the node was busy, or could not be reached. */
  get mayPass() {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

/** Returns what was thrown as plain data. The browser's own errors are a failed connection. */
export function failureOf(error: unknown): Failure {
  if (!(error instanceof NodeError)) return { message: '' };
  const { message, status, code, coded } = error;
  return { message, status, code, coded };
}

/** Returns the sentences of a list that the node sends twice: in English, and with codes. */
export const paired = (texts: string[], coded: Coded[] = []): Coded[] =>
  texts.map((text, index) => coded[index] ?? { id: null, text });

export interface Wording {
  /** By code; `{name}` stands for a value. */
  templates: Record<string, string>;
  /** These stand between the items of a list, and between its whole sentences. */
  comma: string;
  semicolon: string;
  /** Whether the node's own text serves for a code without a template. */
  isEnglish?: boolean;
  /** Returns the name for people of a member. */
  nameOf: (node: string) => string;
}

const places = /\{(\w+)\}/g;
/** These codes are about a member's name in the API itself. */
const aboutNames = [
  'own_name_taken',
  'name_twice',
  'member_ambiguous',
  'name_refused',
  'own_name_refused',
  'audience_unknown',
  'audience_key_changed',
];
const isMember = (name: string) =>
  ['node', 'writer', 'successor', 'head', 'members', 'devices', 'lenders'].includes(name);

/** Returns the node's English, with the names for people of its members. */
function renamed({ id: code, values = {}, text }: Coded, wording: Wording): string {
  let result = text;
  for (const [name, value] of Object.entries(values)) {
    for (const it of [value].flat() as (string | number | Coded)[]) {
      if (typeof it === 'object' && it) {
        result = result.replace(it.text, () => worded(it, wording));
      } else if (typeof it === 'string' && isMember(name) && !aboutNames.includes(code ?? '')) {
        const word = `(^|\\s)${String(it).replace(/\W/g, '\\$&')}(?![\\w-])`;
        result = result.replace(
          new RegExp(word),
          (_, before: string) => before + wording.nameOf(String(it)),
        );
      }
    }
  }
  return result;
}

/** Returns whether there is a template for the sentence, with a value for each of its places. */
function hasWords(
  { id: code, values = {} }: Coded,
  { templates }: Pick<Wording, 'templates'>,
): boolean {
  const template = templates[code ?? ''];
  return (
    typeof template === 'string' &&
    [...template.matchAll(places)].every((it) => values[it[1]!] != null)
  );
}

/** Returns whether it is the address of a member or an engine, and not a host's name. */
const isAddress = (value?: Value) =>
  typeof value === 'string' && /^https?:\/\/([\d.]+|\[.*\]|localhost)([:/]|$)/.test(value);
/** Finds an address, a route or a field's name. */
const technical = /(\d+\.){3}\d+|\[[\da-f:]+\]|localhost|\/(v1|murmur)\/\w|(^|[\s"])[a-z]+_[a-z]+/;
/** The names of the values that may hold the words of an engine, a library or the system. */
const quoted = ['cause', 'detail', 'exit', 'output', 'reason', 'text'];

/** Returns whether a text without a code is meant for programmers, or in another language. */
const isRaw = (text: Value | undefined, { isEnglish }: Wording) =>
  typeof text === 'string' && (technical.test(text) || (!isEnglish && /[a-z]{3}/.test(text)));

/** Returns the parts of a sentence that are not fit for the user. */
export function rawParts(coded: Coded, wording: Wording): string[] {
  if (!coded.id || !(wording.isEnglish || hasWords(coded, wording)))
    return isRaw(coded.text, wording) ? [coded.text] : [];
  return Object.entries(coded.values ?? {}).flatMap(([name, value]) =>
    ([value].flat() as (string | number | Coded)[]).flatMap((it) => {
      if (typeof it === 'object') return rawParts(it, wording);
      if (name === 'subject') return isAddress(it) ? [String(it)] : [];
      return quoted.includes(name) && isRaw(it, wording) ? [String(it)] : [];
    }),
  );
}

/** Returns the half of a sentence that can stand alone, if its other half is raw. */
function betterHalf({ id, values = {} }: Coded, wording: Wording): Coded | undefined {
  const { subject, text, detail } = values;
  if (id === 'about' && isAddress(subject))
    return typeof text === 'string' ? { id: null, text } : (text as Coded);
  const [main, addition] = id === 'about' ? [subject, text] : [text, detail];
  const isJoined = (id === 'about' || id === 'with_detail') && typeof main === 'object';
  return isJoined && isRaw(addition, wording) ? (main as Coded) : undefined;
}

/** Returns the sentence by its template, or else the node's own English. */
export function worded(coded: Coded, wording: Wording): string {
  const half = betterHalf(coded, wording);
  if (half) return worded(half, wording);
  if (!hasWords(coded, wording)) return renamed(coded, wording);
  const written = (name: string, value: Value): string => {
    if (Array.isArray(value)) {
      const areSentences = name === 'outcomes' || name === 'answers';
      return value
        .map((it) => written(name, it))
        .join(areSentences ? wording.semicolon : wording.comma);
    }
    if (typeof value === 'object') return worded(value, wording);
    return typeof value === 'string' && isMember(name) && !aboutNames.includes(coded.id!)
      ? wording.nameOf(value)
      : String(value);
  };
  return wording.templates[coded.id!]!.replace(places, (_, name: string) =>
    written(name, coded.values![name]!),
  );
}
