// The greeting of an empty chat. It promises only what the devices that are here do.
import { plan, put, staysHere } from '../asking.ts';
import { devices, gossips } from '../devices/cluster.ts';
import { listed, script, words } from '../language.ts';
import { isLocal } from '../node.ts';
import { areToys, type Outlook, outlookOf } from './outlook.ts';

function promise(outlook: Outlook): string {
  const w = words.value;
  switch (outlook.way) {
    case 'nobody':
      return w.noModelYet;
    case 'chosen':
      return w.asChosen;
    case 'alone':
      return (gossips.value ? w.aloneHere : w.aloneForGood)(outlook.name);
    case 'exam':
      return w.examining(outlook.count);
    case 'vote':
      return w.voteOn(listed(outlook.kinds.map((kind) => w.kinds[kind] ?? kind)));
    case 'leader':
      return w.leads(outlook.name, outlook.count - 1);
    case 'best':
      return outlook.count === 2 ? w.betterOfTwo : w.bestOf(outlook.count);
  }
}

function suggestions(outlook: Outlook): string[] {
  const w = words.value;
  const voted =
    outlook.way === 'vote' ? outlook.kinds.flatMap((it) => w.voteExamples[it] ?? []) : [];
  return outlook.way === 'nobody' ? [] : [...voted.slice(0, 2), ...w.examples].slice(0, 3);
}

export function Welcome() {
  const w = words.value;
  const isChosen = staysHere.value || !['', 'auto'].includes(plan.value);
  const outlook = outlookOf(devices.value, script.value, isChosen);
  const isDemo = areToys(devices.value);
  return (
    <section class="welcome">
      <h2>{w.welcome}</h2>
      {devices.value.length > 0 && <p class="promise">{promise(outlook)}</p>}
      {outlook.way !== 'nobody' && <p>{isDemo ? w.demo : w.documentsHint}</p>}
      {outlook.way === 'nobody' && isLocal && <a href="#models">{w.pickModel}</a>}
      <ul lang={isDemo ? 'en' : undefined}>
        {(isDemo ? w.demoExamples : suggestions(outlook)).map((example) => (
          <li key={example}>
            <button onClick={() => put({ question: example, pictures: [] })}>{example}</button>
          </li>
        ))}
      </ul>
    </section>
  );
}
