/** The sentence above a run. Whatever explains it is folded away. */

import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { withCode } from "../labs/markdown.tsx";
import { headlineOf } from "./headline.ts";

type DiagnosisProps = {
  readonly kind: "plain" | "waits" | "passes" | "fails" | "stops";
  readonly children: ComponentChildren;
  /** Folded away, together with the rest of a `Problem`. Without it, nothing is folded. */
  readonly advice?: ComponentChildren;
  /** A button that follows the sentence. */
  readonly more?: ComponentChildren;
};

/** Says what is wrong, or that nothing is. Screen readers announce its changes. */
export function Diagnosis({ kind, children, advice, more }: DiagnosisProps) {
  const element = useRef<HTMLDivElement>(null);
  const [isOpen, setOpen] = useState(false);
  const isFolded = advice !== undefined && !isOpen;
  // What comes and goes while the user types keeps the height, so that the run below stays in place.
  const isInterim = kind === "stops" || kind === "waits";
  const minHeight = `${(isInterim && element.current?.getBoundingClientRect().height) || 0}px`;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <div class={`diagnosis ${kind}`} data-folded={isFolded} ref={element} style={{ minHeight }} tabIndex={0}>
      <p class="problem" role="status">
        {children}
      </p>
      {advice !== undefined && (
        <button type="button" class="quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? "Less" : "Why?"}
        </button>
      )}
      {more}
      {advice !== undefined && <div class="explanation">{advice}</div>}
    </div>
  );
}

/** The text of a problem, of which a folded diagnosis shows one sentence. */
export function Problem({ text }: { readonly text: string }) {
  const { headline, rest } = headlineOf(text);
  return (
    <>
      {withCode(headline)}
      <span class="explanation">{withCode(rest)}</span>
    </>
  );
}
