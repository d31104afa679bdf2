// Where a question is written, with the settings for its answer.
import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import {
  fanOut,
  isBusy,
  layers,
  plan,
  put,
  samples,
  stop,
  strongestJoins,
  takesSamples,
} from '../asking.ts';
import { current } from '../chats.ts';
import { devices } from '../devices/cluster.ts';
import { words } from '../language.ts';
import { planNames, seesPictures } from '../node.ts';
import { isSend } from './keys.ts';
import { readPicture } from './pictures.ts';

/** The plans that are always in view; the empty name is the node's default. */
const usualPlans = ['fast', '', 'best'];

function Dial() {
  const w = words.value;
  const names: Record<string, string> = {
    fast: w.fast,
    '': w.balanced,
    best: w.best,
    moa: w.paper,
    'self-moa': w.selfMoa,
    'self-moa-seq': w.selfMoaSeq,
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
        checked={plan.value === name}
        onChange={() => (plan.value = name)}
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
      <details>
        <summary>{usualPlans.includes(plan.value) ? w.more : nameOf(plan.value)}</summary>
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

/** What is not sent yet. It stays while another view is shown. */
const draft = signal('');
const attached = signal<string[]>([]);

export function Composer() {
  const w = words.value;
  const text = draft.value;
  const pictures = attached.value;
  const [trouble, setTrouble] = useState('');
  const [canSee, setCanSee] = useState(false);
  const area = useRef<HTMLTextAreaElement>(null);
  const model = devices.value.find((it) => it.isOwn)?.model;
  useEffect(() => void seesPictures().then(setCanSee), [model]);
  useEffect(() => area.current?.focus(), [current.value.id]);

  const send = (event?: Event) => {
    event?.preventDefault();
    if (!text.trim() || isBusy()) return;
    void put(text.trim(), pictures);
    draft.value = '';
    attached.value = [];
  };
  const add = async ({ currentTarget: input }: { currentTarget: HTMLInputElement }) => {
    const read = await Promise.all([...(input.files ?? [])].map(readPicture));
    const good = read.filter((url) => url !== undefined);
    setTrouble(good.length < read.length ? w.tooBig : '');
    attached.value = [...attached.value, ...good];
    input.value = '';
  };
  return (
    <form class="composer" onSubmit={send}>
      {trouble && <p role="alert">{trouble}</p>}
      {pictures.map((url) => (
        <button
          key={url}
          type="button"
          class="attached"
          title={w.remove}
          onClick={() => (attached.value = pictures.filter((it) => it !== url))}
        >
          <img src={url} alt={w.picture} />
        </button>
      ))}
      <div class="line">
        <textarea
          ref={area}
          aria-label={w.placeholder}
          placeholder={w.placeholder}
          rows={1}
          value={text}
          onInput={(event) => (draft.value = event.currentTarget.value)}
          onKeyDown={(event) => isSend(event) && send(event)}
        />
        {canSee && (
          <label class="attach" title={w.attach}>
            <span aria-hidden="true">＋</span>
            <input type="file" accept="image/*" multiple aria-label={w.attach} onChange={add} />
          </label>
        )}
        {isBusy() ? (
          <button type="button" class="main" onClick={stop}>
            {w.stop}
          </button>
        ) : (
          <button class="main" disabled={!text.trim()}>
            {w.send}
          </button>
        )}
      </div>
      <Dial />
    </form>
  );
}
