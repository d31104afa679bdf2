// The texts of a new batch: a file or pasted lines, with a look at the first rows.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { FileButton } from '../documents/file_button.tsx';
import { sizeOf } from '../documents/texts.ts';
import { words } from '../language.ts';
import { Alert } from '../saying.tsx';
import {
  beginPasting,
  calls,
  choose,
  chosen,
  chosenColumn,
  chosenEncoding,
  chosenKind,
  column,
  draft,
  kind,
  legacyEncoding,
  preview,
  trouble,
} from './draft.ts';
import { TextField } from './field.tsx';
import type { Field } from './order.ts';
import type { Kind } from './preview.ts';
import { Table } from './table.tsx';

const columnChoice = (name: string, title = name) => (
  <label>
    <input
      type="radio"
      name="column"
      checked={column.value === name}
      onChange={() => (chosenColumn.value = name)}
    />
    <bdi>{title}</bdi>
  </label>
);

function FirstRows() {
  const w = words.value;
  const { columns, rows } = preview.value;
  if (rows.length + columns.length === 0) return null;
  if (columns.length === 0 || kind.value === 'requests') {
    return chosen.value ? <Table label={w.firstRows} preview={preview.value} /> : null;
  }
  return (
    <fieldset class="columns">
      <legend>{w.whichColumn}</legend>
      <Table
        label={w.firstRows}
        preview={preview.value}
        marked={column.value}
        headOf={columnChoice}
      />
      {columnChoice('', w.allColumns)}
    </fieldset>
  );
}

function KindChoice() {
  const w = words.value;
  return (
    <label class="kind">
      {w.readAs}{' '}
      <select
        value={kind.value}
        onChange={(event) => (chosenKind.value = event.currentTarget.value as Kind)}
      >
        {Object.entries(w.fileKinds).map(([value, title]) => (
          <option key={value} value={value}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}

const encodings = [
  ...[0, 1, 2, 3, 4, 5, 6, 7, 8].map((digit) => `windows-125${digit}`),
  ...['iso-8859-2', 'koi8-r', 'gb18030', 'big5', 'shift_jis', 'euc-jp', 'euc-kr'],
];

const EncodingChoice = () => (
  <label class="kind">
    {words.value.notUnicode}{' '}
    <select
      value={legacyEncoding.value}
      onChange={(event) => (chosenEncoding.value = event.currentTarget.value)}
    >
      {[...new Set([...encodings, legacyEncoding.value])].map((name) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  </label>
);

export function Source({ fault }: { fault?: Field }) {
  const w = words.value;
  const file = chosen.value?.file;
  const pastes = draft.value.pasted !== undefined;
  const area = useRef<HTMLDivElement>(null);
  const firstCall = useRef(calls.value);
  useLayoutEffect(() => {
    if (calls.value === firstCall.current) return;
    (area.current?.querySelector('textarea') ?? area.current?.querySelector('button'))?.focus();
  }, [calls.value]);
  return (
    <div ref={area} class="source">
      <div class={`buttons ${file || pastes ? '' : 'empty'}`}>
        <p role="status">
          {file && (
            <>
              <b dir="auto">{file.name}</b> {sizeOf(file.size)}
            </>
          )}
          {!file && !pastes && w.dropOrChoose}
        </p>
        <FileButton
          label={file ? w.otherFile : w.chooseFile}
          class={file || pastes ? '' : 'main'}
          multiple={false}
          onFiles={(files) => void choose(files)}
        />
        {!pastes && (
          <button type="button" onClick={beginPasting}>
            {w.pasteLines}
          </button>
        )}
      </div>
      <Alert failure={trouble.value?.()} />
      {pastes && (
        <TextField name="pasted" label={w.yourLines} example={w.linesExample} fault={fault} />
      )}
      {(file || pastes) && <KindChoice />}
      {legacyEncoding.value && <EncodingChoice />}
      <FirstRows />
    </div>
  );
}
