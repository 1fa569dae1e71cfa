/** The line between the code and the run, which the pointer and the arrow keys move. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** In percent of the window's width. */
const shares = { min: 20, max: 70, step: 2 };
const storageKey = "adrift code width";

/** Its position lasts until the tab is closed. A double click or Enter restores it. */
export function Divider() {
  const element = useRef<HTMLDivElement>(null);
  const [share, setShare] = useState(shares.min);
  const measure = (): number => (100 * (element.current?.getBoundingClientRect().left ?? 0)) / innerWidth;
  const move = (to: number | null): void => {
    const width = to === null ? null : `${Math.max(shares.min, Math.min(shares.max, to))}%`;
    document.body.style.setProperty("--code-width", width);
    setShare(measure());
    withSession((storage) => storage.setItem(storageKey, width ?? ""));
  };
  useLayoutEffect(() => {
    withSession((storage) => document.body.style.setProperty("--code-width", storage.getItem(storageKey)));
    setShare(measure());
  }, []);
  const onKeyDown = (event: KeyboardEvent): void => {
    const { min, max, step } = shares;
    const to = { ArrowLeft: measure() - step, ArrowRight: measure() + step, Home: min, End: max, Enter: null }[
      event.key
    ];
    if (to === undefined) return;
    event.preventDefault();
    move(to);
  };
  return (
    <div
      class="divider"
      ref={element}
      role="separator"
      tabIndex={0}
      aria-label="Width of the code"
      aria-orientation="vertical"
      aria-valuemin={shares.min}
      aria-valuemax={shares.max}
      aria-valuenow={Math.round(share)}
      onKeyDown={onKeyDown}
      onDblClick={() => move(null)}
      onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
      onPointerMove={({ currentTarget, pointerId, clientX }) =>
        currentTarget.hasPointerCapture(pointerId) && move((100 * clientX) / innerWidth)
      }
    />
  );
}

function withSession(use: (storage: Storage) => void): void {
  try {
    use(sessionStorage);
  } catch {
    // The browser blocks storage, so a reload resets the position.
  }
}
