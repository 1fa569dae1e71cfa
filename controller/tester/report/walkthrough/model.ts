/** A run with a model file as numbered steps, which the page shows. Plain JSON. All times are microseconds since the run's start. */

import type { NodeEvent } from "../../../../sim/nodes/nodes.ts";
import type { VerdictName } from "../../../check/check.ts";
import type { Call, Judged } from "../../../check/workloads/calls.ts";
import type { NodeFault } from "../../plan/faults/kinds.ts";
import type { LogLine } from "../../run/result.ts";
import type { RunSize } from "../../shrink/variant.ts";
import type { DiskStop } from "../../world/disk/node-directory.ts";
import type { DiskLine } from "../disk-story.ts";

/** What the folder of a run has. Runs of earlier releases lack the optional fields. */
export type StoredRecords = {
  readonly command: string;
  /** Ordered by time. */
  readonly events: readonly NodeEvent[];
  readonly calls: readonly Call[];
  readonly logLines: readonly LogLine[];
  readonly verdict: VerdictName;
  readonly promises: readonly Judged[];
  readonly failure: StoredFailure | null;
  readonly faults: readonly NodeFault[];
  readonly seed: number;
  readonly time: "virtual" | "real";
  readonly advice?: string | null;
  readonly diskStops?: readonly DiskStop[];
  readonly shrunkFrom?: RunSize | null;
  /** Those of the test. */
  readonly runs?: number;
};

/** See `LastInputs`. */
export type StoredFailure = {
  readonly message: string;
  readonly lastErrors: readonly string[];
  readonly node?: string | null;
  readonly requests?: readonly Call[];
};

export type Walkthrough = {
  readonly command: string;
  readonly verdict: VerdictName;
  /** Such as `3 nodes`. */
  readonly facts: readonly string[];
  readonly nodes: readonly string[];
  /** The backing services whose traffic is recorded. */
  readonly services: readonly string[];
  readonly finding: Finding;
  readonly periods: readonly Period[];
  /** The steps that matter for the verdict. */
  readonly brief: readonly Step[];
  /** The same among the other steps of the run. Of a long run, it has only a part. */
  readonly detailed: readonly Step[];
  readonly hasLogs: boolean;
};

/** Where steps happen, besides at clients. */
export type Places = Pick<Walkthrough, "nodes" | "services">;

/** What the verdict rests on. */
export type Finding = {
  readonly headline: string;
  /** Sentences that are always shown. */
  readonly remarks: readonly string[];
  /** The words of the terminal. */
  readonly reasons: readonly string[];
  readonly contrast: Contrast | null;
};

/** What happened, beside what should have. */
export type Contrast = {
  readonly got: Side;
  readonly expected: Side | null;
};

/** It has several texts if each of them would be right. */
export type Side = { readonly title: string; readonly texts: readonly MarkedText[] };

/** A text in which the parts at odd places differ from the other side. */
export type MarkedText = readonly string[];

/** A time in which a node or a service could not work as usual. */
export type Period = {
  readonly node: string;
  readonly kind: "down" | "paused" | "cut";
  readonly label: string;
  readonly fromUs: number;
  /** `null` if it lasts to the end. */
  readonly toUs: number | null;
};

export type Step = {
  readonly atUs: number;
  readonly kind: "request" | "response" | "timeout" | "message" | "reply" | "fault" | "heal" | "start" | "failure";
  /** The sender, or the client or node at which it happens. */
  readonly from: string;
  /** Missing unless it is a message. */
  readonly to?: string;
  /** Missing if a message is lost, or arrives at once. */
  readonly arrivedUs?: number;
  /** The whole content or sentence, up to a limit. */
  readonly text: string;
  /** A few words for the diagram. */
  readonly label: string;
  /** Set for a message to or from a backing service. */
  readonly isOfService?: true;
  /** Why a message is lost. */
  readonly loss?: string;
  readonly remarks: readonly string[];
  /** Equal for a request and its ending. */
  readonly exchange?: string;
  /** The answer to this message, if that arrived at once and is not wrong. It then has no step of its own. */
  readonly reply?: Pick<Step, "text" | "label">;
  /** `cause`: the verdict names its call, or it is a fault. */
  readonly role?: "cause" | "wrong";
  /** The last file operations of the node that stops in this step. */
  readonly files?: readonly DiskLine[];
  /** What the nodes printed in this step, and until the next. */
  readonly log?: readonly StepLine[];
};

/** `times` counts equal lines. `skipped` is the number of the node's lines that are left out before it. */
export type StepLine = LogLine & { readonly times: number; readonly skipped: number };
