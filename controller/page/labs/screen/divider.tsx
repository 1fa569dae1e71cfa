/** The line between the code and the run, which the pointer and the arrow keys move. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** In percent of the window's width. */
const shares = { min: 20, max: 70, step: 2 };

/** Its position lasts from lab to lab. A double click or Enter restores it. */
export function Divider() {
  const element = useRef<HTMLDivElement>(null);
  const [share, setShare] = useState(shares.min);
  const measure = (): number => (100 * (element.current?.getBoundingClientRect().left ?? 0)) / innerWidth;
  useLayoutEffect(() => setShare(measure()), []);
  const move = (to: number | null): void => {
    const width = to === null ? null : `${Math.max(shares.min, Math.min(shares.max, to))}%`;
    document.body.style.setProperty("--code-width", width);
    setShare(measure());
  };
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
