/** Where fingers write, Enter begins a new line: such keyboards have no Shift+Enter. */
export const isTouched = matchMedia('(pointer: coarse)');

/**
 * Whether a key sends a text. While an input method composes characters, Enter chooses one; Safari
 * tells that by the code 229 alone.
 */
export const isSend = (event: KeyboardEvent) =>
  event.key === 'Enter' &&
  !event.shiftKey &&
  !event.isComposing &&
  event.keyCode !== 229 &&
  !isTouched.matches;

/** Ignores the second half of a double click, for which another button may be under the pointer. */
export const once = (action: (event: Event) => void) => (event: MouseEvent) => {
  if (event.detail < 2) action(event);
};
