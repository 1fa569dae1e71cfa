/**
 * A space-time diagram as plain data: a row for each node, with time running to the right. The diagram knows no protocol, and no unit of
 * time: a film counts microseconds, a story its moves, and a trace its steps.
 */

import type { Tone } from "../cluster-view/model.ts";

export type DiagramData = {
  /** The names of the rows, from the top. */
  readonly rows: readonly string[];
  readonly arrows: readonly Arrow[];
  readonly bands: readonly Band[];
  readonly marks: readonly Mark[];
  readonly folds?: readonly Fold[];
  /** Whether the label of an arrow is left out where it would hide other arrows. For diagrams whose messages can be inspected. */
  readonly keepsArrowsClear?: boolean;
};

/** Where room is short, stronger things keep their labels. The default is `plain`. */
export type Emphasis = "strong" | "plain" | "faint";

type Labelled = { readonly label?: string; readonly tone?: Tone; readonly emphasis?: Emphasis };

/** A message. Arrows that leave a row and end together share their label, if it is the same. */
export type Arrow = Labelled & {
  readonly from: string;
  readonly to: string;
  readonly start: number;
  /** When it arrives or is lost; `null` if it is still on its way. */
  readonly end: number | null;
  /** How far it has come at `end`, if it is only on its way then: 0.5 is half a row before its receiver, and 1 is there. */
  readonly progress?: number;
  readonly isLost?: boolean;
  readonly isReply?: boolean;
  /** Whether an arrow beside it has the same label, so that its own is not drawn. */
  readonly isCopy?: boolean;
};

/** A state of a row that lasts. */
export type Band = Labelled & {
  readonly row: string;
  readonly start: number;
  /** `null` while it lasts. */
  readonly end: number | null;
  /** `bar`: a role, such as leader. `hatched`: a role that it only believes to have. `cut`: it is cut off. `down`: it does not run. */
  readonly look: "bar" | "hatched" | "line" | "dotted" | "cut" | "down";
};

/** An event on a row. */
export type Mark = Labelled & {
  readonly row: string;
  readonly at: number;
  /** The default is `dot`. The label of `print` is a line that a program printed: too long to draw, it is only for screen readers. */
  readonly look?: "dot" | "decision" | "timer" | "print" | "error" | "crash" | "pause" | "question" | "step";
  /** What a `step` shows in its circle. */
  readonly number?: number;
};

/** A stretch that stands for events which the supplier has left out, such as `38 heartbeats`. */
export type Fold = { readonly start: number; readonly end: number; readonly label: string };
