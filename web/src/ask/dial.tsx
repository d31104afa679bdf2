// The settings for the next answer.
import { useEffect, useState } from 'preact/hooks';
import {
  choseToStay,
  chosenPlan,
  fanOut,
  hasDocuments,
  layers,
  plan,
  readingPlans,
  samples,
  staysHere,
  strongestJoins,
  takesSamples,
} from '../asking.ts';
import { ownName } from '../devices/cluster.ts';
import { words } from '../language.ts';
import { planNames } from '../node.ts';

/** The plans that are always in view; the empty name is the node's default. */
const usualPlans = ['fast', '', 'best'];

function StayHere() {
  const w = words.value;
  if (!hasDocuments.value && !staysHere.value) return null;
  return (
    <label title={w.stayHereHint(ownName.value)}>
      <input
        type="checkbox"
        checked={staysHere.value}
        onChange={({ currentTarget: it }) => (choseToStay.value = it.checked)}
      />
      <span>{w.stayHere}</span>
    </label>
  );
}

export function Dial() {
  const w = words.value;
  const names: Record<string, string> = {
    fast: w.fast,
    '': w.balanced,
    best: w.best,
    moa: w.paper,
    'self-moa': w.selfMoa,
    'self-moa-seq': w.selfMoaSeq,
    lookup: w.lookup,
    'read-all': w.readAll,
    minions: w.minions,
    minion: w.minion,
  };
  // A plan for which the page has no words is offered under its own name.
  const [offered, setOffered] = useState<string[]>([]);
  useEffect(() => void planNames().then(setOffered), []);
  const others = offered.filter((name) => !(name in names) && name !== 'auto');
  const nameOf = (name: string) => names[name] ?? name;
  const isPaper = plan.value === 'moa';
  const choice = (name: string) => (
    <label key={name}>
      <input
        type="radio"
        name="effort"
        checked={plan.value === name && !staysHere.value}
        disabled={staysHere.value}
        onChange={() => (chosenPlan.value = name)}
      />
      <span>{nameOf(name)}</span>
    </label>
  );
  const number = (label: string, value: typeof layers, max: number, applies: boolean) => (
    <label>
      {label}{' '}
      <input
        type="number"
        min={1}
        max={max}
        value={value.value}
        disabled={!applies}
        onChange={({ currentTarget: it }) => {
          if (it.checkValidity()) value.value = it.valueAsNumber;
          else it.value = String(value.value);
        }}
      />
    </label>
  );
  return (
    <div class="dial">
      <fieldset>
        <legend>{w.effort}</legend>
        {usualPlans.map(choice)}
      </fieldset>
      <StayHere />
      <details>
        <summary>
          {usualPlans.includes(plan.value) || staysHere.value ? w.more : nameOf(plan.value)}
        </summary>
        {hasDocuments.value && <div>{readingPlans.map(choice)}</div>}
        <div>
          {choice('moa')}
          {number(w.layers, layers, 8, isPaper)}
          {number(w.fanOut, fanOut, 64, isPaper)}
          <label>
            <input
              type="checkbox"
              checked={strongestJoins.value}
              disabled={!isPaper}
              onChange={({ currentTarget: it }) => (strongestJoins.value = it.checked)}
            />
            <span>{w.strongestJoins}</span>
          </label>
        </div>
        <div>
          {choice('self-moa')}
          {choice('self-moa-seq')}
          {number(w.samples, samples, 64, takesSamples())}
        </div>
        <div>{others.map(choice)}</div>
      </details>
    </div>
  );
}
