// The settings for the next answer.
import { useEffect, useState } from 'preact/hooks';
import {
  choseToStay,
  chosenModel,
  chosenPlan,
  fanOut,
  hasDocuments,
  layers,
  plan,
  readingPlans,
  samples,
  statedKind,
  staysHere,
  strongestJoins,
  takesSamples,
} from '../asking.ts';
import { dependsOn, hasOthers, ownName } from '../devices/cluster.ts';
import { words } from '../language.ts';
import { type Kind, offeredNames } from '../node.ts';
import { current } from '../chats.ts';
import { pictures } from './draft.ts';
import { SystemField } from './system_prompt.tsx';

/** The plans that are always in view; the empty name is the node's default. */
const usualPlans = ['fast', '', 'best'];

function StayHere() {
  const w = words.value;
  const hasPictures =
    [pictures.value, ...current.value.turns.map((it) => it.pictures)].flat().length > 0;
  if (!hasOthers.value && !hasDocuments.value && !hasPictures && !staysHere.value) return null;
  const obstacle = dependsOn.value && w.notAlone[dependsOn.value](ownName.value);
  return (
    <>
      <label title={obstacle ?? w.stayHereHint(ownName.value)}>
        <input
          type="checkbox"
          checked={staysHere.value}
          onChange={({ currentTarget: it }) => (choseToStay.value = it.checked)}
        />
        <span>{w.stayHere}</span>
      </label>
      {obstacle && staysHere.value && <p role="note">{obstacle}</p>}
    </>
  );
}

/** Returns the page's words for its plans, by name. */
function knownPlans(): Record<string, string> {
  const w = words.value;
  return {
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
}

/** A plan for which the page has no words is offered under its own name. */
const titleOf = (name: string) => knownPlans()[name] ?? words.value.planNames[name] ?? name;

const choice = (name: string) => (
  <label key={name}>
    <input
      type="radio"
      name="effort"
      checked={plan.value === name && !staysHere.value && !chosenModel.value}
      disabled={staysHere.value}
      onChange={() => {
        chosenPlan.value = name;
        chosenModel.value = '';
      }}
    />
    <span>{titleOf(name)}</span>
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

function ModelChoice({ offered }: { offered: string[] }) {
  const w = words.value;
  // A model whose device has gone stays chosen, so that no other answers in its name.
  const names = [...new Set(['', ...offered, chosenModel.value])];
  if (offered.length < 2 && !chosenModel.value) return null;
  return (
    <label>
      <b>{w.modelChoice}</b>{' '}
      <select
        value={chosenModel.value}
        disabled={staysHere.value}
        onChange={(event) => (chosenModel.value = event.currentTarget.value)}
      >
        {names.map((name) => (
          <option key={name} value={name}>
            {name || w.anyModel}
          </option>
        ))}
      </select>
    </label>
  );
}

function OtherPlans({ offered }: { offered: string[] }) {
  const w = words.value;
  const others = offered.filter((name) => !(name in knownPlans()) && name !== 'auto');
  const isPaper = plan.value === 'moa';
  return (
    <div class="plans" role="group" aria-label={w.otherPlans}>
      <b>{w.otherPlans}</b>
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
    </div>
  );
}

function KindChoice() {
  const w = words.value;
  return (
    <label>
      <b>{w.kindOfQuestion}</b>{' '}
      <select
        value={statedKind.value}
        disabled={staysHere.value}
        onChange={(event) => (statedKind.value = event.currentTarget.value as Kind | '')}
      >
        {Object.entries(w.statedKinds).map(([kind, title]) => (
          <option key={kind} value={kind}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}

export function Dial() {
  const w = words.value;
  const [offered, setOffered] = useState({ plans: [] as string[], models: [] as string[] });
  const look = () => void offeredNames().then(setOffered);
  useEffect(look, []);
  const model = staysHere.value ? '' : chosenModel.value;
  // The folded settings name those that change the next answer.
  const title = usualPlans.includes(plan.value) || staysHere.value ? w.more : titleOf(plan.value);
  const kind = staysHere.value || model ? '' : statedKind.value;
  return (
    <div class="dial">
      <fieldset>
        <legend>{w.effort}</legend>
        {usualPlans.map(choice)}
      </fieldset>
      <StayHere />
      <details onToggle={(event) => event.currentTarget.open && look()}>
        <summary>
          {model || title} {kind && <b class="stated">{w.statedKinds[kind]}</b>}
        </summary>
        <div class="settings">
          <ModelChoice offered={offered.models} />
          <SystemField />
          <KindChoice />
          <OtherPlans offered={offered.plans} />
        </div>
      </details>
    </div>
  );
}
