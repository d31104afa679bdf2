// The controls of the form for a new batch.
import type { ComponentChildren } from 'preact';
import { words } from '../language.ts';
import { draft, edit } from './draft.ts';
import type { Field } from './order.ts';

export const idOf = (name: string) => `batch-${name}`;

interface TextProps {
  name: Field | 'system';
  label: string;
  example: string;
  hint?: ComponentChildren;
  /** The field of the form that is at fault, if any. */
  fault?: Field;
}

/** Edits a text of the draft. */
export function TextField({ name, label, example, hint, fault }: TextProps) {
  const id = idOf(name);
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <textarea
        id={id}
        dir="auto"
        rows={3}
        placeholder={example}
        spellcheck={name === 'prompt' || name === 'system'}
        aria-invalid={fault === name}
        aria-describedby={`${id}-hint`}
        value={draft.value[name]}
        onInput={(event) => edit({ [name]: event.currentTarget.value })}
      />
      <div id={`${id}-hint`}>
        {fault === name && (
          <p class="failure" role="alert">
            {words.value.faults[fault]}
          </p>
        )}
        {hint && <p>{hint}</p>}
      </div>
    </div>
  );
}

interface ChoiceProps<Name extends 'form' | 'models'> {
  name: Name;
  legend: string;
  titles: Record<(typeof draft.value)[Name], string>;
  hints: Record<(typeof draft.value)[Name], string>;
}

/** Edits a setting of the draft that has a few values, each with a line that explains it. */
export function Choice<Name extends 'form' | 'models'>(props: ChoiceProps<Name>) {
  const { name, legend, titles, hints } = props;
  const values = Object.keys(titles) as (keyof typeof titles)[];
  return (
    <fieldset class="choice">
      <legend>{legend}</legend>
      {values.map((value) => (
        <label key={value}>
          <input
            type="radio"
            name={name}
            checked={draft.value[name] === value}
            onChange={() => edit({ [name]: value })}
          />
          <span>
            {titles[value]} <small>{hints[value]}</small>
          </span>
        </label>
      ))}
    </fieldset>
  );
}
