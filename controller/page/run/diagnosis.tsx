/** The sentence above a run. */

import type { ComponentChildren } from "preact";

type DiagnosisProps = {
  readonly kind: "plain" | "passes" | "fails" | "stops";
  readonly children: ComponentChildren;
  /** Follows in smaller type. */
  readonly advice?: ComponentChildren;
};

/** Says what is wrong, or that nothing is. Screen readers announce its changes. */
export function Diagnosis({ kind, children, advice }: DiagnosisProps) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <div class={`diagnosis ${kind}`} tabIndex={0}>
      <p class="problem" role="status">
        {children}
      </p>
      {advice}
    </div>
  );
}
