/** Step numbers in the gutter, next to the lines that caused them. */

import { RangeSet, StateEffect, StateField } from "@codemirror/state";
import { GutterMarker, gutter } from "@codemirror/view";
import type { MarkedLine } from "../labs/tools.ts";

/** Replaces the numbers. */
export const setSteps = StateEffect.define<readonly MarkedLine[]>();

class StepMarker extends GutterMarker {
  readonly #label: string;

  constructor(label: string) {
    super();
    this.#label = label;
  }

  override toDOM(): Node {
    return document.createTextNode(this.#label);
  }
}

const steps = StateField.define<RangeSet<GutterMarker>>({
  create: () => RangeSet.empty,
  update(before, { changes, effects, state: { doc } }) {
    const marked = effects.find((effect) => effect.is(setSteps))?.value as readonly MarkedLine[] | undefined;
    if (marked === undefined) return before.map(changes);
    const ranges = marked.flatMap(({ line, label }) => {
      return line > doc.lines ? [] : [new StepMarker(label).range(doc.line(line).from)];
    });
    return RangeSet.of(ranges, true);
  },
});

/** The gutter. */
export const stepNumbers = [steps, gutter({ class: "steps", markers: (view) => view.state.field(steps) })];
