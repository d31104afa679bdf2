import { useLayoutEffect, useRef } from 'preact/hooks';

/**
 * Returns the ref of a scrolling element whose end stays in view while its last child grows. That
 * pauses while the user looks at something else, until `subject` changes.
 */
export function useEndInView(subject: string) {
  const place = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const box = place.current!;
    const ended = new AbortController();
    const options = { signal: ended.signal, capture: true };
    let follows = box.querySelector('.turn') !== null;
    let top = box.scrollTop;
    const observer = new ResizeObserver(() => {
      if (follows) box.scrollTop = box.scrollHeight;
      top = box.scrollTop;
    });
    for (const element of [box, ...box.children]) observer.observe(element);
    const scrolled = () => {
      const isAtEnd = box.scrollHeight - box.scrollTop - box.clientHeight < 4;
      follows = isAtEnd || (follows && box.scrollTop >= top);
      top = box.scrollTop;
    };
    box.addEventListener('scroll', scrolled, { signal: ended.signal });
    // What is unfolded or edited must stay where it is.
    const clicked = ({ target }: Event) =>
      (follows &&= !(target as Element).closest('summary, .question button'));
    box.addEventListener('click', clicked, options);
    return () => {
      observer.disconnect();
      ended.abort();
    };
  }, [subject]);
  return place;
}
