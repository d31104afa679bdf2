// One question and its answer: who works on it now, what they propose, and who wrote it.
import { useEffect, useRef, useState } from 'preact/hooks';
import { type Answer, differs, draftNumber, type Proposal, writers } from '../answer.ts';
import { stopTurn } from '../answering.ts';
import { putAgain } from '../asking.ts';
import { current } from '../chats.ts';
import { nameOf, ownName } from '../devices/cluster.ts';
import { filesOf, isLong } from '../documents/files.ts';
import { Missing } from '../documents/missing.tsx';
import { ProgressView } from '../documents/progress_view.tsx';
import { hasPartsAhead } from '../documents/reading.ts';
import { RerankerHint } from '../documents/reranker_hint.tsx';
import { Passages, Sources } from '../documents/sources.tsx';
import { textOf, timeLeft, withSources } from '../documents/texts.ts';
import { listed, words } from '../language.ts';
import { type Allowed, rendered } from '../markdown.ts';
import { say, Why } from '../saying.tsx';
import type { Turn } from '../turns.ts';
import { once } from './keys.ts';
import { Question } from './question.tsx';
import { Verdict } from './verdict.tsx';
import { Versions } from './versions.tsx';

/** Returns whether the answer of the last turn may repeat the text of a document. */
function isAboutDocuments(turns: Turn[]): boolean {
  if (turns.some(({ files, answer }) => files?.length || answer.report || answer.reading))
    return true;
  if (turns.some((it) => it.pictures.length > 0)) return true;
  // Only the end of an answer tells whether the node has read a long message as a document.
  return turns.at(-1)?.answer.path === undefined && turns.some((it) => isLong(it.question));
}

/** A stranger may have written a document that the model has obeyed, or a file of chats. */
function allowedIn(turns: Turn[]): Allowed {
  const formulas = !isAboutDocuments(turns);
  return { formulas, links: formulas && !turns.some((it) => it.isImported) };
}

function Document({ text, links, formulas }: { text: string } & Allowed) {
  const place = useRef<HTMLDivElement>(null);
  useEffect(
    () => place.current?.replaceChildren(rendered(text, { links, formulas })),
    [text, links, formulas],
  );
  return <div class="document" ref={place} />;
}

const secondsOf = (seconds: number) =>
  words.value.seconds(seconds < 10 ? seconds.toFixed(1) : seconds.toFixed(0));

/** Returns the name of each device once: one device can write several proposals. */
const namesOf = (proposals: Proposal[]) => [...new Set(proposals.map((it) => it.node))].map(nameOf);

/** Says in one line what happens now. */
function doing(answer: Answer): string {
  const w = words.value;
  if (answer.isSilent) return w.unreachable;
  if (answer.awaited) return say(answer.awaited);
  const pending = answer.proposals.filter((it) => it.state === 'pending');
  const joins = answer.joins && nameOf(answer.joins);
  if (answer.text) return w.writes(joins ?? namesOf(pending)[0] ?? ownName.value);
  if (answer.thoughts) return w.thinks(joins ?? ownName.value, true);
  if (answer.delay === 'loading') return w.loadsModel(joins ?? ownName.value);
  const readers =
    answer.reading?.readers.filter((it) => it.now.length).map((it) => nameOf(it.node)) ?? [];
  const left = (answer.secondsLeft ?? 0) >= 5 ? ` · ${timeLeft(answer.secondsLeft ?? 0)}` : '';
  if (joins && readers.length === 1 && readers[0] === joins) {
    if (answer.delay === 'busy') return w.hasOtherWork(joins);
    if (answer.delay !== undefined) return w.reads(joins, Math.floor(100 * answer.delay)) + left;
  }
  if (readers.length) return w.areReading(listed(readers), readers.length === 1);
  if (joins && answer.proposals.length) return w.joins(joins);
  if (joins && answer.delay === 'busy') return w.hasOtherWork(joins);
  if (joins && typeof answer.delay === 'number')
    return w.reads(joins, Math.floor(100 * answer.delay)) + left;
  if (joins) return w.thinks(joins, true);
  const writing = namesOf(pending.filter((it) => it.text));
  if (writing.length) return w.thinks(listed(writing), writing.length === 1);
  return w.waits(listed(namesOf(pending)) || ownName.value);
}

/** Says in one line where the answer came from: one device, a vote, a choice or a synthesis. */
function credit(answer: Answer): string {
  const w = words.value;
  const joins = answer.joins && nameOf(answer.joins);
  if (answer.report) return answer.report.found && joins ? w.wrote(joins) : w.finished;
  const read = answer.proposals.filter(({ state }) => state === 'done' || state === 'cut').length;
  if (answer.path === 'synthesis') return w.joined(joins ?? ownName.value, read);
  const { wrote, agree } = writers(answer);
  const by = w.wrote(listed(wrote.map(nameOf)) || (joins ?? ownName.value));
  const line = agree.length
    ? w.clauses([by, w.agreed(listed(agree.map(nameOf)), agree.length === 1)])
    : by;
  if (answer.path === 'vote') return w.voted(line);
  return answer.path === 'selection' && read > 1 ? w.selected(line, read) : line;
}

function Clock({ since }: { since: number }) {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  const seconds = Math.max(0, Math.floor((now - since) / 1000));
  return <span class="clock">{words.value.seconds(String(seconds))}</span>;
}

function ProposalCard({ proposal, answer }: { proposal: Proposal; answer: Answer }) {
  const draft = draftNumber(answer, proposal);
  const agrees = proposal.agrees && answer.proposals.filter((it) => it.agrees).length > 1;
  const w = words.value;
  const { node, text, state, detail, tokens, seconds } = proposal;
  const name = draft === undefined ? nameOf(node) : w.draft(nameOf(node), draft);
  return (
    <section class={`proposal ${state}`} aria-label={w.proposal(name)}>
      <h4>
        {name}{' '}
        {differs(answer, proposal) ? (
          <small class="differs">{w.differs}</small>
        ) : (
          <small>{agrees ? w.agrees : (w.outcomes[state] ?? state)}</small>
        )}
      </h4>
      <p tabIndex={0}>{text || '…'}</p>
      {detail && (
        <div class="failure">
          <Why failure={{ message: detail.text, coded: detail }} />
        </div>
      )}
      {tokens !== undefined && (
        <footer>
          {w.clauses([w.tokens(tokens), ...(seconds === undefined ? [] : [secondsOf(seconds)])])}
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
                <ProposalCard key={it.seat} proposal={it} answer={answer} />
              ))}
          </div>
        </div>
      ))}
      {answer.omitted ? <p>{words.value.omitted(answer.omitted)}</p> : null}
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
    <button class="quiet" onClick={once(() => putAgain(turn, index))}>
      {w.retry}
    </button>
  );
  if (turn.missing) return <Missing files={turn.missing} index={index} />;
  if (turn.failure !== undefined) {
    const failure = turn.cause ?? { message: turn.failure };
    return (
      <div class="end" role="alert">
        <div class="failure">
          {!turn.failure && answer.text ? w.brokeOff : <Why failure={failure} />}
        </div>
        {again}
      </div>
    );
  }
  const { reading, report } = answer;
  const stopped = reading?.partsRead
    ? w.stoppedReading(reading.partsRead, reading.parts)
    : w.stopped;
  const reason = answer.reasonCoded ? say(answer.reasonCoded) : answer.reason;
  const sure = reason && answer.reasonCoded?.id === 'vote_sure' ? [reason] : [];
  const origin = turn.isImported ? w.fromFile : credit(answer);
  const model = turn.model ? [w.withModel(turn.model)] : [];
  const outcome = turn.stopped ? stopped : origin;
  const summary = w.clauses([outcome, ...model, ...sure, secondsOf(seconds)]);
  return (
    <footer class="end">
      {answer.proposals.length > 0 || reason ? (
        <details>
          <summary title={w.details}>{summary}</summary>
          {reason && <p class="reason">{reason}</p>}
          <Proposals answer={answer} />
        </details>
      ) : (
        <span>{summary}</span>
      )}
      <div class="actions">
        {answer.text && <Copy text={report ? withSources(textOf(answer), report) : answer.text} />}
        {again}
        {answer.run && answer.text && !report && (
          <Verdict key={answer.run} id={turn.id} run={answer.run} isRight={turn.isRight} />
        )}
      </div>
    </footer>
  );
}

/** Returns whether a search found nothing, and other devices may read what it has left out. */
const hasUnread = ({ answer: { report }, readsAll, staysHere }: Turn) =>
  report?.way === 'lookup' &&
  !report.found &&
  report.tokens_read < report.tokens &&
  !readsAll &&
  !staysHere;

export function TurnView({ turn, index, earlier }: { turn: Turn; index: number; earlier: Turn[] }) {
  const w = words.value;
  const { answer } = turn;
  const isOver = turn.seconds !== undefined;
  const hasEnded = isOver && !turn.stopped && turn.failure === undefined;
  const onlyThought = hasEnded && !answer.text && answer.thoughts !== '';
  const isLast = index === current.value.turns.length - 1;
  const files = filesOf([...earlier, turn]);
  const isWriting = answer.text !== '' || answer.thoughts !== '';
  // A rewrite goes on to further parts while its text grows.
  const reading = isWriting && !hasPartsAhead(answer.reading) ? undefined : answer.reading;
  return (
    <article class="turn">
      <Question key={turn.id} turn={turn} index={index} />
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
      {answer.text && <Document text={textOf(answer)} {...allowedIn([...earlier, turn])} />}
      {(answer.isCutOff || onlyThought) && (
        <p class="left-out" role="note">
          {onlyThought ? w.onlyThought : w.cutOff}
        </p>
      )}
      {answer.checks?.map((it) => (
        <p class="checked" key={it.text}>
          {say(it)}
        </p>
      ))}
      {answer.remarks?.length ? (
        <div class="remarks" role="note">
          {answer.remarks.map((it) => (
            <p key={it.text}>{say(it)}</p>
          ))}
        </div>
      ) : null}
      {answer.report && <Sources report={answer.report} files={files} />}
      <Passages found={answer.reading?.passages} files={files} waits={!isOver && !answer.text} />
      {isOver ? (
        <End turn={turn} index={index} />
      ) : (
        <div class="working">
          <p role="status">
            <span class="pulse" aria-hidden="true" />
            {doing(answer)}
          </p>
          <Clock since={turn.at} />
          <button class="quiet" onClick={once(() => void stopTurn(current.value.id, turn))}>
            {w.stop}
          </button>
          {reading && <ProgressView progress={reading} />}
          {!answer.text && <Proposals answer={answer} />}
        </div>
      )}
      <Versions turn={turn} />
      {isLast && hasEnded && hasUnread(turn) && (
        <button onClick={() => putAgain({ ...turn, readsAll: true }, index)}>
          {w.readTheRest}
        </button>
      )}
      {isLast && answer.remarks?.some((it) => it.id === 'second_result_differs') && (
        <button onClick={() => putAgain({ ...turn, settles: true }, index)}>{w.settle}</button>
      )}
      {isLast && answer.report && <RerankerHint report={answer.report} />}
    </article>
  );
}
