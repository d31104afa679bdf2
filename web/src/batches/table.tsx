import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Preview } from './preview.ts';

interface Props {
  label: string;
  preview: Preview;
  /** The name of a column that stands out. */
  marked?: string;
  /** Returns the content of a column's head, in place of its name. */
  headOf?: (column: string) => ComponentChildren;
}

const charactersMax = 300;
const cut = (text: string) =>
  text.length > charactersMax ? `${text.slice(0, charactersMax).replace(/\p{Cs}$/u, '')}…` : text;

/** Shows the first rows of a file, as text. */
export function Table({ label, preview: { columns, rows }, marked, headOf }: Props) {
  const look = (index: number) => (marked && columns[index] === marked ? 'marked' : undefined);
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // On a narrow screen, the marked column may be out of sight.
    const { offsetLeft = 0, offsetWidth = 0 } =
      frame.current?.querySelector<HTMLElement>('.marked') ?? {};
    const hidden = offsetLeft + offsetWidth - (frame.current?.clientWidth ?? 0);
    frame.current?.scrollTo({ left: Math.min(offsetLeft, hidden) });
  }, [columns.join()]);
  return (
    <div ref={frame} class="rows" role="group" aria-label={label} tabIndex={0}>
      <table>
        {columns.length > 0 && (
          <thead>
            <tr>
              {columns.map((name, index) =>
                name ? (
                  <th key={index} scope="col" class={look(index)}>
                    {headOf?.(name) ?? cut(name)}
                  </th>
                ) : (
                  <td key={index} />
                ),
              )}
            </tr>
          </thead>
        )}
        <tbody>
          {rows.map((row, at) => (
            <tr key={at}>
              {row.map((cell, index) => (
                <td key={index} class={look(index)}>
                  <div dir="auto">{cut(cell)}</div>
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
