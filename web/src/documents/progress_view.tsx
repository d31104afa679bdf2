// Shows which device reads which part, how much is read, and the time left.
import { useEffect, useState } from 'preact/hooks';
import { nameOf } from '../devices/cluster.ts';
import { words } from '../language.ts';
import { cellsOf, type Progress, ranges, type Reader } from './reading.ts';
import { timeLeft } from './texts.ts';

const cellsMax = 120;
/** The style sheet has this many colours. The legend tells further devices apart in words. */
const colours = 8;
const colourOf = (reader?: number) => (reader === undefined ? '' : `reader-${reader % colours}`);

/** Counts down from the node's estimate, because the next one may be a minute away. */
function TimeLeft({ seconds }: { seconds: number }) {
  const [passed, setPassed] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setPassed((before) => before + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return <span>{timeLeft(seconds - passed)}</span>;
}

function workOf({ now, done }: Reader): string {
  const w = words.value;
  const reads = now.length ? [w.readsParts(ranges(now), now.length === 1)] : [];
  return [...reads, w.hasRead(done.length)].join(' · ');
}

export function ProgressView({ progress }: { progress: Progress }) {
  const w = words.value;
  const { parts, partsRead, partsPlanned, secondsLeft, readers } = progress;
  const amount = w.partsRead(partsRead, parts);
  const goesOn = partsRead < partsPlanned || readers.some((it) => it.now.length > 0);
  return (
    <div class="parts" role="group" aria-label={w.reading}>
      <div class="map" role="img" aria-label={amount}>
        {cellsOf(progress, cellsMax).map(({ first, last, reader, state }) => (
          <span
            key={first}
            class={`cell ${state} ${colourOf(reader)}`}
            title={first === last ? `${first}` : `${first}–${last}`}
          />
        ))}
      </div>
      <p>
        {partsRead > 0 && <span>{amount}</span>}
        {goesOn && partsPlanned < parts && <span>{w.planned(partsPlanned)}</span>}
        {goesOn && secondsLeft !== undefined && (
          <TimeLeft key={secondsLeft} seconds={secondsLeft} />
        )}
      </p>
      <ul>
        {readers.map((reader, index) => (
          <li key={reader.node}>
            <span class={`cell read ${colourOf(index)}`} aria-hidden="true" />
            <b>{nameOf(reader.node)}</b> {workOf(reader)}
          </li>
        ))}
      </ul>
    </div>
  );
}
