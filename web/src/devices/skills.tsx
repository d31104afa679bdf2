// Shows what a device's model is good at, and the evidence for that.
import { listed, percent, script, words } from '../language.ts';
import {
  type Device,
  evidenceOf,
  isHere,
  isMeasured,
  scriptsOf,
  type Skill,
  strengthsOf,
} from './device.ts';

const kindOf = (kind: string) => words.value.kinds[kind] ?? kind;

/** Draws a share from 0 to 1. The text beside it says the same. */
export function Bar({ share }: { share: number }) {
  return (
    <span class="bar" aria-hidden="true">
      <span style={{ width: `${100 * share}%` }} />
    </span>
  );
}

function evidence({ kind, checked, examined = 0, passed = 0, judged = 0 }: Skill): string {
  const w = words.value;
  const parts = [
    examined && w.passed(passed, examined),
    checked && w.compared(checked),
    judged && w.judged(judged),
  ];
  return w.ofKind(kindOf(kind), w.clauses(parts.filter((it) => it !== 0)));
}

/** Shows the skills in one script. */
function Ratings({ skills, title }: { skills: Skill[]; title?: string }) {
  const w = words.value;
  const strengths = strengthsOf(skills);
  // In the same order on every card, so that the eye can compare them.
  const sorted = [...skills].sort((a, b) => a.kind.localeCompare(b.kind));
  const measured = sorted.filter(isMeasured);
  return (
    <div class="ratings">
      {title && <h4>{title}</h4>}
      {measured.length > 0 && (
        <ul class="bars">
          {measured.map(({ kind, accuracy }) => (
            <li key={kind} title={w.accuracy(kindOf(kind))}>
              <span>{kindOf(kind)}</span>
              <Bar share={accuracy} />
              <span>{percent(accuracy)}</span>
            </li>
          ))}
        </ul>
      )}
      {strengths.length > 0 && <p class="strengths">{w.goodAt(listed(strengths.map(kindOf)))}</p>}
      {!strengths.length && measured.length > 0 && <p>{w.goodAtNothing}</p>}
      <details>
        <summary>{w.evidence}</summary>
        {sorted.map((it) => (
          <p key={it.kind}>{evidence(it)}</p>
        ))}
      </details>
    </div>
  );
}

export function Skills({ device }: { device: Device }) {
  const w = words.value;
  const known = device.skills.filter((it) => evidenceOf(it) > 0);
  const scripts = scriptsOf(known, script.value);
  const needsTitles = scripts.some((it) => it !== script.value);
  const isRated = known.some(isMeasured);
  const isInExam = device.exam === 'open' && isHere(device);
  const examined = known.reduce((sum, it) => sum + (it.examined ?? 0), 0);
  return (
    <div class="skills">
      {isInExam && <p class="exam">{w.inExam(examined)}</p>}
      {!isRated && !isInExam && <p>{w.notRated}</p>}
      {!isRated && device.exam === 'off' && <p>{w.examOff}</p>}
      {scripts.map((name) => (
        <Ratings
          key={name}
          skills={known.filter((it) => it.script === name)}
          title={needsTitles ? (w.scripts[name] ?? name) : undefined}
        />
      ))}
      {device.isOutvoted && <p class="failure">{w.outvoted}</p>}
    </div>
  );
}
