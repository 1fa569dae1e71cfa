/** A run as plain data, which the page shows step by step. It is the same for all protocols. */

import type { TracedVariables } from "../variables/value.ts";
import type { Choices, Play } from "./play.ts";

export type Trace = {
  /** A failing run ends at its violation. */
  readonly steps: readonly TraceStep[];
  /** States whose logs are also shown side by side, as in a paper's figure. */
  readonly frames: readonly TraceStep[];
  /** What is wrong at the last step. */
  readonly problem?: string;
  /** In a run without progress: the index of the step at which a node is stuck. Default: the problem shows at the end. */
  readonly opensAt?: number;
  /** Present if the nodes were processes, which print to standard error. In real time, what they save is not recorded. */
  readonly processes?: "virtual time" | "real time";
  /** Repeats the run. Absent if it cannot be taken over. */
  readonly play?: Play;
  /** What the user can do after the last step. Only in a run that was played, and has no problem. */
  readonly choices?: Choices;
  /** Present if moves no longer apply since an edit: the index of the step before the first of them, and why. */
  readonly skipped?: { readonly step: number; readonly text: string };
};

export type TraceStep = {
  readonly text: string;
  /** The learner's line, such as `tell.ts:12`. */
  readonly place: string | null;
  /** Whether it is one of the moments of the story. */
  readonly isMoment: boolean;
  /** The machines after the step. Every step has the same ones. */
  readonly panels: readonly TracedMachine[];
  /** The groups of boards that reach each other. */
  readonly sides: readonly (readonly string[])[];
  /** Those that arrive or are lost in this step, and the latest of those that are on their way. */
  readonly messages: readonly TracedMessage[];
  /** The last lines that the learner's code printed in this step, and how many came before them. */
  readonly prints?: readonly Print[];
  readonly earlierPrints?: number;

  // Only runs of nodes have the following fields.

  readonly atUs?: number;
  /** Absent if no code ran, as in a fault or a loss. */
  readonly turn?: TracedTurn;
  /** Sentences on what followed, such as `n1 leads term 2.` */
  readonly notes?: readonly string[];
  /** By note: the learner's line that reported it. */
  readonly notePlaces?: Readonly<Record<string, string>>;
  /** The cables between two nodes that are cut, such as `n1-n2`. */
  readonly cuts?: readonly string[];
  /** Whether it repeats an earlier step and changes nothing, as most heartbeats do. */
  readonly isRoutine?: boolean;
  /** Whether it led to the problem. */
  readonly isCause?: boolean;
  /** How many moves of the trace's `play` lead here. Absent if the run cannot be taken over at this step. */
  readonly moveCount?: number;
};

/** One run of a node's code. */
export type TracedTurn = {
  readonly node: string;
  /** What it ran on. */
  readonly input: "start" | "timer" | TracedMessage;
  readonly sent: readonly TracedMessage[];
  /** The saved state after the turn, with its changes. */
  readonly saved: readonly Field[];
  /** How the saved state differs from what the node has reported. It is a hint, and no part of the verdict. */
  readonly mismatch?: string;
  /** The first and the last line that ran of the function that decided, and its file. A function that only passes a message on is skipped. */
  readonly lines?: readonly [first: number, last: number, file: string];
  /** All lines that ran, such as `raft.ts:12`. */
  readonly ran?: readonly string[];
  /** Those of them in which the branch of an `if` did not run. */
  readonly ranPartly?: readonly string[];
  /** Absent unless the node runs a learner's TypeScript. */
  readonly variables?: TracedVariables;
  /** The time until the node's next timer fires; `null` if none is set. Absent if that is unknown. */
  readonly timerMs?: number | null;
  /** What it threw, or why its process ended. Nothing of such a turn is sent or saved. */
  readonly error?: {
    readonly text: string;
    readonly place: string | null;
    readonly isMissingHandler?: true;
    /** Default: "threw". A panic, a race or a deadlock is not thrown. */
    readonly verb?: "failed";
  };
};

/** A part of a message or a saved state, such as `term` or `log[2]`. */
export type Field = {
  readonly name: string;
  /** Empty if the turn has removed the field. */
  readonly text: string;
  /** Stands for a long text, such as `term 2, k1=7` for an entry of a log. */
  readonly summary?: string;
  /** Present if the turn has changed the field. Empty if it is new. */
  readonly before?: string;
};

/** A line that a learner's code has printed. */
export type Print = {
  readonly node: string;
  /** What the node was doing. Example: `receives "vote" { term: 1 } from n2`. */
  readonly step: string;
  /** The same for all lines of one step. */
  readonly stepNumber: number;
  readonly text: string;
};

/** The fields of the cluster view's `Machine` that traces use, and `state`: what the machine has saved or holds. */
export type TracedMachine = {
  readonly name: string;
  readonly kind: "board" | "client";
  readonly isSoftware?: boolean;
  readonly look?: "plain" | "strong" | "off" | "failed";
  readonly tone?: number;
  readonly role?: PanelLine;
  readonly badge?: string;
  readonly dial?: { readonly text: string; readonly look: "ring" | "filled" | "dashed" };
  readonly lines?: readonly PanelLine[];
  readonly log?: readonly { index: number; text: string; tone?: number; state: "final" | "open" | "lost" }[];
  readonly state?: string;
};

type PanelLine = {
  readonly text: string;
  readonly look?: "plain" | "strong" | "wrong";
  readonly tally?: { count: number; of: number; needed?: number; names?: readonly string[] };
};

/** It arrives in its step, unless it has a `loss` or `isWaiting`. */
export type TracedMessage = {
  /** Links a turn's `sent` to the arrival or loss. No turn has sent a client's request. A duplicate has the original's id. */
  readonly id?: string;
  readonly from: string;
  readonly to: string;
  readonly label: string;
  readonly content?: string;
  /** The content without its type. */
  readonly fields?: readonly Field[];
  /** Its term or ballot. */
  readonly tone?: number;
  /** The learner's line that sent it. */
  readonly place?: string | null;
  readonly loss?: string;
  readonly isWaiting?: boolean;
};
