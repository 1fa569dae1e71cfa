/**
 * A part of a lab's screen that can fill the window. It stays where it is in the document, so it keeps its state. The style sheet hides
 * all else but the controls of the run, which also keeps the keyboard out of what is covered.
 */

import type { ComponentChildren } from "preact";
import { useContext, useLayoutEffect, useState } from "preact/hooks";
import { GoToLine } from "./place.tsx";

type PaneProps = {
  /** Completes "Enlarge …", such as `the diagram`. */
  readonly name: string;
  readonly class: string;
  readonly children: ComponentChildren;
};

const icons = { enlarge: "M9 2h5v5M14 2 9.5 6.5M7 14H2V9M2 14l4.5-4.5", shrink: "M14 7H9V2M9 7l5-5M2 9h5v5M7 9l-5 5" };

/** Its button enlarges it. The same button, Escape or a link to a line of code brings the other panes back. */
export function Pane({ name, class: classes, children }: PaneProps) {
  const [isEnlarged, setEnlarged] = useState(false);
  const goTo = useContext(GoToLine);
  useLayoutEffect(() => {
    if (!isEnlarged) return;
    const onKey = ({ key, defaultPrevented }: KeyboardEvent): void => {
      // The editor and the menus use Escape to close what they have opened.
      if (key === "Escape" && !defaultPrevented) setEnlarged(false);
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [isEnlarged]);
  const showLine = (line: number, file?: string): void => {
    setEnlarged(false);
    goTo?.(line, file);
  };
  const label = `${isEnlarged ? "Shrink" : "Enlarge"} ${name}`;
  return (
    <div class={`pane ${classes} ${isEnlarged ? "enlarged" : ""}`}>
      <GoToLine.Provider value={goTo && showLine}>{children}</GoToLine.Provider>
      <button
        type="button"
        class="pane-button"
        aria-label={label}
        title={isEnlarged ? `${label} (Esc)` : label}
        onClick={() => setEnlarged(!isEnlarged)}
      >
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d={isEnlarged ? icons.shrink : icons.enlarge} />
        </svg>
      </button>
    </div>
  );
}
