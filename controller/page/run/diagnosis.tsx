/** The sentence above a run. Whatever explains it is folded away. */

import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { withCode } from "../labs/markdown.tsx";
import { headlineOf } from "./headline.ts";
import { fileOf, Place } from "./place.tsx";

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

type ProblemProps = { readonly text: string; readonly files?: readonly string[] };

/** The text of a problem, of which a folded diagnosis shows one sentence. It links each line of `files` that it names. */
export function Problem({ text, files = [] }: ProblemProps) {
  const { headline, rest } = headlineOf(text);
  return (
    <>
      {withPlaces(headline, files)}
      <span class="explanation">{withPlaces(rest, files)}</span>
    </>
  );
}

function withPlaces(text: string, files: readonly string[]): ComponentChildren {
  if (files.length === 0) return withCode(text);
  // The first alternative skips code.
  return text.split(/(`[^`\n]*`|[^\s():`]+:\d+)/).map((part, at) =>
    at % 2 === 1 && files.includes(fileOf(part) ?? "") ? (
      <Place key={part} place={part}>
        {part}
      </Place>
    ) : (
      withCode(part)
    ),
  );
}
