import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';

interface Props {
  label: string;
  class?: string;
  disabled?: boolean;
  /** Whether several files may be chosen, as is the default. */
  multiple?: boolean;
  /** The endings of the files that are offered. */
  accept?: string;
  onFiles: (files: File[]) => void;
  /** Is shown in place of the label. */
  children?: ComponentChildren;
}

/** A button that lets the user choose files. */
export function FileButton({ label, onFiles, children, multiple = true, accept, ...rest }: Props) {
  const input = useRef<HTMLInputElement>(null);
  const take = ({ currentTarget: it }: { currentTarget: HTMLInputElement }) => {
    const files = [...(it.files ?? [])];
    it.value = ''; // the same file can be chosen again
    if (files.length) onFiles(files);
  };
  return (
    <>
      <button
        type="button"
        aria-label={label}
        title={label}
        onClick={() => input.current?.click()}
        {...rest}
      >
        {children ?? label}
      </button>
      <input ref={input} type="file" multiple={multiple} accept={accept} hidden onChange={take} />
    </>
  );
}
