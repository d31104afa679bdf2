// One answer: how it grows from the pieces that a node streams. Pure: no page, no network.
import { type Coded, type ErrorBody, NodeError } from './coded.ts';
import { advanced, type News, type Progress as Reading, type Report } from './documents/reading.ts';

/** A text that one device wrote for an answer. */
export interface Proposal {
  layer: number; // 1 is the first
  seat: number;
  node: string;
  text: string;
  /** "pending" while it is written; then its outcome, as in docs/dev/api_internals.md */
  state: string;
  /** Whether it comes to the same answer; known once that is complete. */
  agrees?: boolean;
  /** Why it failed. */
  detail?: Coded;
  tokens?: number;
  seconds?: number;
}

export interface Answer {
  text: string;
  thoughts: string; // of a model that thinks before it writes
  proposals: Proposal[];
  /** The device that reads the proposals to write the answer. */
  joins?: string;
  /** Why that device has no text yet: it has other work, or has read this share of the prompt. */
  delay?: 'busy' | 'loading' | number;
  /** Until the prompt is read. */
  secondsLeft?: number;
  /** How far the node is with the model for which the question waits. */
  awaited?: Coded;
  /** Whether the node cannot be reached at the moment. */
  isSilent?: boolean;
  /**
   * How it was made: "strongest", "vote" ... as in docs/dev/api_internals.md; undefined until it
   * has ended.
   */
  path?: string;
  reason?: string;
  reasonCoded?: Coded;
  /** Warnings that the user should see at once. */
  remarks?: Coded[];
  checks?: Coded[];
  /** The id under which the node takes a verdict. */
  run?: string;
  /** How many texts of a long run the node has left out of its trace. */
  omitted?: number;
  /** How many of the oldest messages the model has not read, because its context is full. */
  messagesNotRead?: number;
  /** Whether it ended before the model had finished. */
  isCutOff?: boolean;
  /** How far the devices are with the documents, until the report comes. */
  reading?: Reading;
  /** The sources, and who read how much; only if documents were read. */
  report?: Report;
}

export const nothingYet: Answer = { text: '', thoughts: '', proposals: [] };

interface TracedProposal {
  node: string;
  text: string;
  outcome: string;
  agrees: boolean;
  detail_coded?: Coded;
  tokens: number;
  queue_wait_ms: number;
  service_ms: number;
}

interface Progress {
  layer: number;
  seat: number;
  node: string;
  state: string;
  busy?: boolean;
  loading?: boolean;
  prompt_progress?: { processed: number; total: number; seconds_left?: number };
}

interface Piece {
  choices?: {
    delta?: { content?: string | null; reasoning_content?: string | null };
    finish_reason?: string | null;
  }[];
  error?: ErrorBody;
  murmur_truncated?: { messages?: number };
  murmur?: {
    progress?: Progress;
    proposal?: { layer: number; seat: number; node: string; text: string };
    path?: string;
    run?: string;
    reason?: string;
    reason_coded?: Coded;
    remarks?: Coded[];
    checks?: Coded[];
    layers?: { proposals: TracedProposal[] }[];
    omitted?: number;
    reading_progress?: News;
    reading?: Report;
  };
}

/** Returns the proposals with one of them changed, which is added if it is new. */
function changed(
  proposals: Proposal[],
  { layer, seat, node }: { layer: number; seat: number; node: string },
  change: (before: Proposal) => Partial<Proposal>,
): Proposal[] {
  const is = (it: Proposal) => it.layer === layer && it.seat === seat;
  const before = proposals.find(is) ?? { layer, seat, node, text: '', state: 'pending' };
  const after = { ...before, ...change(before) };
  return proposals.some(is) ? proposals.map((it) => (is(it) ? after : it)) : [...proposals, after];
}

function delayOf({ busy, loading, prompt_progress: read }: Progress): Answer['delay'] {
  if (loading) return 'loading';
  if (busy) return 'busy';
  return read && read.processed < read.total ? read.processed / read.total : undefined;
}

function traced(layers: { proposals: TracedProposal[] }[]): Proposal[] {
  return layers.flatMap(({ proposals }, layer) =>
    proposals.map((it, seat) => ({
      layer: layer + 1,
      seat,
      node: it.node,
      text: it.text,
      state: it.outcome,
      agrees: it.agrees,
      detail: it.detail_coded,
      tokens: it.tokens,
      seconds: (it.queue_wait_ms + it.service_ms) / 1000,
    })),
  );
}

/** Returns the answer after a further piece. Throws a NodeError if the piece is an error. */
export function grown(answer: Answer, json: string): Answer {
  const piece = JSON.parse(json) as Piece;
  if (piece.error) throw new NodeError(piece.error, 200);
  const delta = piece.choices?.[0]?.delta;
  let next = answer;
  if (delta?.content) next = { ...next, text: next.text + delta.content };
  if (delta?.reasoning_content) {
    next = { ...next, thoughts: next.thoughts + delta.reasoning_content };
  }
  if (piece.choices?.[0]?.finish_reason === 'length') next = { ...next, isCutOff: true };
  const messagesNotRead = piece.murmur_truncated?.messages;
  if (messagesNotRead) next = { ...next, messagesNotRead };
  const { progress, proposal, layers } = piece.murmur ?? {};
  if (progress?.layer === 0) {
    // The thoughts of a device that failed are not those of the answer.
    const thoughts = next.joins && next.joins !== progress.node ? '' : next.thoughts;
    const secondsLeft = progress.prompt_progress?.seconds_left;
    next = { ...next, thoughts, joins: progress.node, delay: delayOf(progress), secondsLeft };
  } else if (progress) {
    const { state } = progress;
    next = { ...next, proposals: changed(next.proposals, progress, () => ({ state })) };
  }
  if (proposal) {
    const add = (before: Proposal) => ({ text: before.text + proposal.text });
    next = { ...next, proposals: changed(next.proposals, proposal, add) };
  }
  const { reading_progress: news, reading: report } = piece.murmur ?? {};
  if (news) next = { ...next, reading: advanced(next.reading, news) };
  // A further call has its own prompt.
  if (news?.state === 'reading') next = { ...next, delay: undefined };
  if (report) next = { ...next, reading: undefined, report };
  if (!layers) return next;
  const { run, path, reason, reason_coded: reasonCoded, remarks, omitted } = piece.murmur ?? {};
  const told = { run, path, reason, reasonCoded, remarks, checks: piece.murmur?.checks, omitted };
  return { ...next, ...told, proposals: traced(layers) };
}

/**
 * Returns the number of a proposal among those of its device in its layer, if there are several.
 */
export function draftNumber({ proposals }: Answer, proposal: Proposal): number | undefined {
  const { layer, node, seat } = proposal;
  const drafts = proposals.filter((it) => it.layer === layer && it.node === node);
  return drafts.length > 1 ? drafts.filter((it) => it.seat <= seat).length : undefined;
}

/** Returns whether the node's remark names the proposal's device as one that disagreed. */
export function differs({ remarks, proposals }: Answer, proposal: Proposal): boolean {
  const { node, layer, state, agrees } = proposal;
  // The remark is about the last layer in which a device finished a text.
  const isLater = (it: Proposal) => it.node === node && it.state === 'done' && it.layer > layer;
  if (state !== 'done' || agrees || proposals.some(isLater)) return false;
  const said = remarks?.find((it) => it.id === 'others_disagreed')?.values?.answers;
  return Array.isArray(said) && said.some((it) => (it as Coded).values?.node === node);
}

/**
 * Returns who wrote the answer, and who else came to the same. There are several writers if one
 * failed and another continued its text, and none if the answer was made of several proposals.
 */
export function writers({ text, proposals }: Answer): { wrote: string[]; agree: string[] } {
  let rest = text.trim();
  let wrote = proposals
    .filter((it) => it.text.trim() === rest)
    .map((it) => it.node)
    .slice(0, 1);
  if (!wrote.length) {
    for (const { node, text: part } of proposals) {
      if (!part.trim() || !rest.startsWith(part.trim())) continue;
      wrote.push(node);
      rest = rest.slice(part.trim().length).trim();
    }
    if (rest) wrote = [];
  }
  const agree = proposals
    .filter((it) => it.agrees && !wrote.includes(it.node))
    .map((it) => it.node);
  return { wrote, agree: [...new Set(agree)] };
}
