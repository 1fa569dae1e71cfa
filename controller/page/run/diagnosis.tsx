/** The sentence above a run. */

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";

type DiagnosisProps = {
  readonly kind: "plain" | "waits" | "passes" | "fails" | "stops";
  readonly children: ComponentChildren;
  /** Follows in smaller type. */
  readonly advice?: ComponentChildren;
};

/** Says what is wrong, or that nothing is. Screen readers announce its changes. */
export function Diagnosis({ kind, children, advice }: DiagnosisProps) {
  const element = useRef<HTMLDivElement>(null);
  // What comes and goes while the user types keeps the height, so that the run below stays in place.
  const isInterim = kind === "stops" || kind === "waits";
  const minHeight = `${(isInterim && element.current?.getBoundingClientRect().height) || 0}px`;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <div class={`diagnosis ${kind}`} ref={element} style={{ minHeight }} tabIndex={0}>
      <p class="problem" role="status">
        {children}
      </p>
      {advice}
    </div>
  );
}
