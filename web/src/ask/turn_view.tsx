// One question and its answer: who works on it now, what they propose, and who wrote it.
import { useEffect, useRef, useState } from 'preact/hooks';
import { type Answer, draftNumber, type Proposal, writers } from '../answer.ts';
import { putAgain, stop } from '../asking.ts';
import { current, type Turn } from '../chats.ts';
import { ownName } from '../devices/cluster.ts';
import { Files } from '../documents/chips.tsx';
import { filesOf, isLong } from '../documents/files.ts';
import { Missing } from '../documents/missing.tsx';
import { ProgressView } from '../documents/progress_view.tsx';
import { RerankerHint } from '../documents/reranker_hint.tsx';
import { Sources } from '../documents/sources.tsx';
import { withSources } from '../documents/texts.ts';
import { listed, words } from '../language.ts';
import { isSend } from './keys.ts';
import { rendered, renderedInert } from '../markdown.ts';

/** Returns whether the answer of the last turn may repeat the text of a document. */
function isAboutDocuments(turns: Turn[]): boolean {
  if (turns.some(({ files, answer }) => files?.length || answer.report || answer.reading)) return true;
  // Only the end of an answer tells for sure whether the node has read a long message as a document.
  return turns.at(-1)?.answer.path === undefined && turns.some((it) => isLong(it.question));
}

function Document({ text, isInert }: { text: string; isInert: boolean }) {
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => place.current?.replaceChildren((isInert ? renderedInert : rendered)(text)), [text, isInert]);
  return <div class="document" ref={place} />;
}

const secondsOf = (seconds: number) =>
  words.value.seconds(seconds < 10 ? seconds.toFixed(1) : seconds.toFixed(0));

/** Returns each device once: one device can write several proposals. */
const nodesOf = (proposals: Proposal[]) => [...new Set(proposals.map((it) => it.node))];

/** Says in one line what happens now. */
function doing(answer: Answer): string {
  const w = words.value;
  const pending = answer.proposals.filter((it) => it.state === 'pending');
  if (answer.text) return w.writes(answer.joins ?? pending[0]?.node ?? ownName.value);
  const readers = answer.reading?.readers.filter((it) => it.now.length).map((it) => it.node) ?? [];
  if (readers.length) return w.areReading(listed(readers), readers.length === 1);
  if (answer.joins && answer.proposals.length) return w.joins(answer.joins);
  if (answer.joins && answer.delay === 'busy') return w.hasOtherWork(answer.joins);
  if (answer.joins && typeof answer.delay === 'number') {
    return w.reads(answer.joins, Math.floor(100 * answer.delay));
  }
  if (answer.joins) return w.thinks(answer.joins, true);
  const writing = nodesOf(pending.filter((it) => it.text));
  if (writing.length) return w.thinks(listed(writing), writing.length === 1);
  return w.waits(listed(nodesOf(pending)) || ownName.value);
}

/** Says in one line where the answer came from. */
function credit(answer: Answer): string {
  const w = words.value;
  const { wrote: names, agree } = writers(answer);
  if (answer.report) return answer.report.found && answer.joins ? w.wrote(answer.joins) : w.finished;
  if (answer.path === 'synthesis') {
    const read = answer.proposals.filter(({ state }) => state === 'done' || state === 'cut');
    return w.joined(answer.joins ?? ownName.value, read.length);
  }
  const wrote = w.wrote(names.length ? listed(names) : ownName.value);
  return agree.length ? `${wrote}, ${w.agreed(listed(agree), agree.length === 1)}` : wrote;
}

function Clock() {
  const [seconds, setSeconds] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setSeconds((before) => before + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return <span class="clock">{words.value.seconds(String(seconds))}</span>;
}

function ProposalCard({ proposal, draft }: { proposal: Proposal; draft?: number }) {
  const w = words.value;
  const { node, text, state, tokens, seconds } = proposal;
  const name = draft === undefined ? node : w.draft(node, draft);
  return (
    <section class={`proposal ${state}`} aria-label={w.proposal(name)}>
      <h4>
        {name} <small>{w.outcomes[state] ?? state}</small>
      </h4>
      <p tabIndex={0}>{text || '…'}</p>
      {tokens !== undefined && (
        <footer>
          {w.tokens(tokens)}
          {seconds !== undefined && `, ${secondsOf(seconds)}`}
        </footer>
      )}
    </section>
  );
}

function Proposals({ answer }: { answer: Answer }) {
  const layers = [...new Set(answer.proposals.map((it) => it.layer))].sort((a, b) => a - b);
  return (
    <div class="layers">
      {layers.map((layer) => (
        <div key={layer} role="group" aria-label={words.value.layer(layer)}>
          {layers.length > 1 && <h3>{words.value.layer(layer)}</h3>}
          <div class="proposals">
            {answer.proposals
              .filter((it) => it.layer === layer)
              .map((it) => (
                <ProposalCard key={it.seat} proposal={it} draft={draftNumber(answer, it)} />
              ))}
          </div>
        </div>
      ))}
      {answer.omitted ? <p>{words.value.omitted(answer.omitted)}</p> : null}
    </div>
  );
}

function Question({ turn, index }: { turn: Turn; index: number }) {
  const w = words.value;
  const [draft, setDraft] = useState<string>();
  const [files, setFiles] = useState(turn.files ?? []);
  const edit = () => {
    setDraft(turn.question);
    setFiles(turn.files ?? []);
  };
  const save = (event: Event) => {
    event.preventDefault();
    if (!draft?.trim()) return;
    setDraft(undefined);
    void putAgain({ ...turn, question: draft.trim(), files }, index);
  };
  if (draft !== undefined) {
    return (
      <form class="question editing" onSubmit={save}>
        <Files files={files} onRemove={(file) => setFiles(files.filter((it) => it !== file))} />
        <textarea
          aria-label={w.edit}
          value={draft}
          rows={3}
          ref={(area) => area?.focus()}
          onInput={(event) => setDraft(event.currentTarget.value)}
          onKeyDown={(event) => isSend(event) && save(event)}
        />
        <button type="button" onClick={() => setDraft(undefined)}>
          {w.cancel}
        </button>
        <button class="main">{w.send}</button>
      </form>
    );
  }
  return (
    <div class="question">
      <Files files={turn.files ?? []} />
      {turn.pictures.map((url) => (
        <img key={url} src={url} alt={w.picture} />
      ))}
      {isLong(turn.question) ? (
        <p class="long" tabIndex={0}>
          {turn.question}
        </p>
      ) : (
        <p>{turn.question}</p>
      )}
      <button class="quiet" onClick={edit}>
        {w.edit}
      </button>
    </div>
  );
}

/** Browsers offer the clipboard to secure pages only, and a page on a phone is not one. */
async function copyText(text: string) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  const area = document.createElement('textarea');
  area.value = text;
  document.body.append(area);
  area.select();
  document.execCommand('copy');
  area.remove();
}

function Copy({ text }: { text: string }) {
  const [done, setDone] = useState(false);
  const copy = async () => {
    await copyText(text);
    setDone(true);
    setTimeout(() => setDone(false), 2000);
  };
  return (
    <button class="quiet" onClick={() => void copy()}>
      {done ? words.value.copied : words.value.copy}
    </button>
  );
}

function End({ turn, index }: { turn: Turn; index: number }) {
  const w = words.value;
  const { answer, seconds = 0 } = turn;
  const again = (
    <button class="quiet" onClick={() => void putAgain(turn, index)}>
      {w.retry}
    </button>
  );
  if (turn.missing) return <Missing files={turn.missing} index={index} />;
  if (turn.failure !== undefined) {
    const why = turn.failure || (answer.text ? w.brokeOff : w.unreachable);
    return (
      <div class="end" role="alert">
        <span class="failure">{why}</span> {again}
      </div>
    );
  }
  const { reading, report } = answer;
  const stopped = reading ? w.stoppedReading(reading.partsRead, reading.parts) : w.stopped;
  const summary = turn.stopped ? stopped : credit(answer);
  return (
    <footer class="end">
      {answer.proposals.length > 0 ? (
        <details>
          <summary title={w.details}>
            {summary}, {secondsOf(seconds)}
          </summary>
          {answer.reason && <p>{answer.reason}</p>}
          <Proposals answer={answer} />
        </details>
      ) : (
        <span>
          {summary}, {secondsOf(seconds)}
        </span>
      )}
      {answer.text && <Copy text={report ? withSources(answer.text, report) : answer.text} />}
      {again}
    </footer>
  );
}

export function TurnView({ turn, index, earlier }: { turn: Turn; index: number; earlier: Turn[] }) {
  const w = words.value;
  const { answer } = turn;
  const isOver = turn.seconds !== undefined;
  const isLast = index === current.value.turns.length - 1;
  return (
    <article class="turn">
      <Question turn={turn} index={index} />
      {turn.refused?.length ? (
        <p class="left-out" role="note">
          {w.askedWithout(listed(turn.refused))}
        </p>
      ) : null}
      {answer.messagesNotRead !== undefined && (
        <p class="left-out" role="note">
          {w.notRead(Math.ceil(answer.messagesNotRead / 2))}
        </p>
      )}
      {answer.thoughts && (
        <details class="thoughts" open={!answer.text && !isOver}>
          <summary>{w.thinking}</summary>
          <p>{answer.thoughts}</p>
        </details>
      )}
      {answer.text && <Document text={answer.text} isInert={isAboutDocuments([...earlier, turn])} />}
      {answer.isCutOff && (
        <p class="left-out" role="note">
          {w.cutOff}
        </p>
      )}
      {answer.report && <Sources report={answer.report} files={filesOf([...earlier, turn])} />}
      {isOver ? (
        <End turn={turn} index={index} />
      ) : (
        <div class="working">
          <p role="status">
            <span class="pulse" aria-hidden="true" />
            {doing(answer)}
          </p>
          <Clock />
          <button class="quiet" onClick={stop}>
            {w.stop}
          </button>
          {answer.reading && <ProgressView progress={answer.reading} />}
          {!answer.text && <Proposals answer={answer} />}
        </div>
      )}
      {isLast && answer.report && <RerankerHint report={answer.report} />}
    </article>
  );
}
