/** What a service finds in a run. Findings are plain data, which the judge, the reports and the page use unchanged. */

import type { Bench } from "../../../hardware/model.ts";
import type { ExperimentWorkload } from "../../base/bench.ts";
import type { StoryLine } from "../../base/story-line.ts";
import type { Verdict } from "../../check/check.ts";
import type { History, Operation } from "../../check/history/operations.ts";

/** What all events of services have. */
export type AnyEvent = { readonly atUs: number; readonly kind: string };

/** The part of a service that reads the records of a run. */
export type Analyst<Settings, Event extends AnyEvent> = {
  /** The kinds of its events in `events.jsonl`. Unique among all events of a run. */
  readonly eventKinds: readonly Event["kind"][];
  /** Called for every run, whatever its workload, and by the page whenever a run has grown. */
  analyse(events: readonly Event[], run: AnalysedRun<Settings>): Findings;
  /** Omits the events before `atUs`, except those that show what still exists then. Limits the memory of a live bench. */
  dropEventsBefore(events: readonly Event[], atUs: number): Event[];
};

/** What is known of a run before it begins. */
export type PlannedRun = {
  readonly experiment: {
    readonly workload: ExperimentWorkload;
    readonly expect: readonly { readonly promise: { readonly kind: string } }[];
  };
  readonly bench: Bench;
};

/** The run around a service's events. Times are microseconds since its start. */
export type AnalysedRun<Settings = unknown> = PlannedRun & {
  /** `null` if the run's workload is not one of this service. */
  readonly workload: ExperimentWorkload<Settings> | null;
  readonly history: History;
  /** The verdict of the run's checker on the history. */
  readonly check: Verdict;
  /** On a real bench, things can fail without a fault of the experiment. */
  readonly isSimulated: boolean;
  readonly faults: readonly ActiveFault[];
  /** When which board led Raft. */
  readonly leaders: readonly (Period & { readonly board: string })[];
  /** The events are incomplete before this time. Always 0, except on a live bench. */
  readonly fromUs: number;
  /** When the experiment's schedule ends, with its waits for the hardware. */
  readonly scheduleEndUs: number;
  readonly endUs: number;
};

/** What is known of a run before its history is checked. */
export type FaultyRun = Pick<AnalysedRun, "bench" | "isSimulated" | "faults" | "leaders" | "endUs">;

export type Period = { readonly fromUs: number; readonly toUs: number };

/** A period in which a fault was active. Its targets are boards, cables, brokers or switches. */
export type ActiveFault = Period & { readonly fault: { readonly kind: string }; readonly targets: readonly string[] };

/** The result of an analysis. All lists are empty for a run that did not use the service. */
export type Findings = {
  /** By the promise's name in `expect`. Takes precedence over the common judge, also for `linearizable`. */
  readonly promises: Readonly<Record<string, Judged>>;
  /** In any order. */
  readonly story: readonly StoryLine[];
  readonly lanes: readonly Lane[];
  /** In chronological order. Only if the run is about this service: the page then shows them instead of Raft's roles. */
  readonly boardRoles?: readonly BoardRole[];
  /** For the HTML report, and for the page if the service has no panel. */
  readonly sections: readonly Section[];
  /** For all reports, for `verdict.json`, and for the comparison of two runs. */
  readonly figures?: readonly Figure[];
  readonly losses?: readonly Loss[];
  /** What the page shows instead while the run lasts, if only its end can prove a loss. */
  readonly soFar?: { readonly figures: readonly Figure[]; readonly losses: readonly KnownLoss[] };
  /** The clients whose waits the story reports, if the answers to others would hide them. */
  readonly waiters?: { readonly name: string; readonly operations: readonly Operation[] };
  /** The setting that allows these losses, as an experiment's file has it. */
  readonly weakSetting?: string;
};

/** A figure of a run. `verdict.json` has the `value` under the `name`; people see the `text` beside the `label`. */
export type Figure = {
  readonly name: string;
  readonly value: number | string;
  readonly label: string;
  readonly text: string;
};

/** Answers whose changes are gone. `knownUs`: when a leader took over without them, or without the first of them. */
export type KnownLoss = {
  readonly answers: readonly Operation[];
  readonly knownUs: number;
  /** Whether the service's settings allow this loss. */
  readonly isAllowed?: boolean;
};

/** Changes that one board acknowledged during a period, and that are gone. Timelines draw their answers hollow. */
export type Loss = Period &
  KnownLoss & {
    readonly board: string;
    /** Completes "pi-1 answered them ..."; `null` if no fault explains the loss. */
    readonly cause: string | null;
  };

/** The result for a promise, with the reason in whole sentences. */
export type Judged = { readonly outcome: "kept" | "broken" | "undecided"; readonly detail: string };

/** A row of the timeline, between the boards and the answers. Its spans are sorted by their start. */
export type Lane = { readonly name: string; readonly spans: readonly LaneSpan[] };

/** A period in which a client or a board had a role in the service. */
export type LaneSpan = {
  readonly fromUs: number;
  readonly toUs: number;
  /** The text on the bar: `c1`. */
  readonly label: string;
  readonly tooltip: string;
  /** What the page shows meanwhile: `c1 has the lock`. */
  readonly status: string;
  /** The board at which the role is, and the sentence that the story adds if that board's cable is cut meanwhile. */
  readonly board: string;
  readonly whenCut: string;
};

/** A board's role in a service, until its next one. The `words` follow the board's name, and have at most 16 characters. */
export type BoardRole = {
  readonly atUs: number;
  readonly board: string;
  readonly words: string;
  readonly leads: boolean;
  /** The words for a board that has lost this role while it is cut off. */
  readonly afterCut?: string;
};

export type Section = { readonly title: string; readonly blocks: readonly Block[] };

/** A part of a section. All strings are plain text. */
export type Block =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "table"; readonly columns: readonly Column[]; readonly rows: readonly (readonly string[])[] }
  | { readonly kind: "list"; readonly items: readonly { readonly code?: string; readonly text: string }[] };

export type Column = { readonly heading: string; readonly style?: "number" | "code" };
