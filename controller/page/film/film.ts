/**
 * A film: everything that the page draws of a run, whatever produced it: the simulator in the tab, a stored run, or a
 * live bench. The page can therefore show any moment of a run without asking its source.
 *
 * Times are microseconds since the start of the run. Tables refer to boards by their index in the bench.
 */

import type { Bench } from "../../../hardware/model.ts";
import type { FailureExplanation } from "../../base/failure-explanation.ts";
import type { StoryLine } from "../../base/story-line.ts";
import type { JudgedExpectation } from "../../experiment/analysis/judge.ts";
import type { Recovery } from "../../experiment/analysis/recovery.ts";
import type { AnyEvent, BoardRole, Figure, LaneSpan, Section } from "../../experiment/services/findings.ts";
import { Columns, type Rows } from "./columns.ts";
import { type FilmOperation, keyOf, OperationList } from "./operation-list.ts";
import { Texts, type TextsPart } from "./texts.ts";

/** The kinds of messages between boards, by their number in a film. The last four are those of pull. */
export const messageKinds = [
  "preVote",
  "vote",
  "append",
  "heartbeat",
  "snapshot",
  "other",
  "announce",
  "fetch",
  "diverged",
  "redirect",
] as const;
export type MessageKind = (typeof messageKinds)[number];

/** What became of a message. `unobserved`: a live bench did not report its arrival. */
export const fates = ["arrived", "lost", "unobserved"] as const;
export type Fate = (typeof fates)[number];

/**
 * Messages in the order in which they arrived or were lost, `flightUs` after they were sent. `isReply` is 0 or 1;
 * `granted` is 1 for a granted vote, and for a fetch that asks for entries. `number` and `round` link requests and
 * replies: the last entry that a message contains or acknowledges, and the leader's round that it starts or confirms.
 */
export const messageColumns = {
  endUs: "f64",
  flightUs: "u32",
  from: "u8",
  to: "u8",
  kind: "u8",
  isReply: "u8",
  granted: "u8",
  fate: "u8",
  term: "u32",
  entries: "u16",
  number: "u32",
  round: "u32",
} as const;

/**
 * The end of a board's log after each change: its last entry with its term, the last committed entry, and the last one in
 * its snapshot. Each new entry has a row, with the number of its command's text. Unknown entries may share one, of term 0.
 */
export const logColumns = {
  atUs: "f64",
  last: "u32",
  term: "u32",
  command: "u32",
  committed: "u32",
  snapshot: "u32",
} as const;

/** The changes of a board's values, as numbers of texts. Value 0 removes the key, and key 0 removes all keys. */
export const valueColumns = { atUs: "f64", key: "u32", value: "u32" } as const;

/** After this many rows, all values are listed again, so that a reader need not go back further. */
export const valueRowsMax = 250;

/** The changes of what leaders know about a board's log. `next` is 0 if there is none. */
export const progressColumns = { atUs: "f64", leader: "u8", match: "u32", next: "u32" } as const;

/** The deadlines of a board's election timer. From `atUs` it runs for `leftUs`. */
export const timerColumns = { atUs: "f64", leftUs: "u32" } as const;

/** A period in which a board's state and term did not change. `toUs` is `null` for the current one. */
export type FilmSpan = {
  readonly fromUs: number;
  readonly toUs: number | null;
  /** `candidate` includes boards that only ask whether they would get votes. `running`: a learner's node that reports no role. */
  readonly state: "down" | "paused" | "running" | "follower" | "candidate" | "leader" | "unobserved";
  readonly term: number;
  /** Whether no majority can be reached. */
  readonly isCutOff: boolean;
};

/** A period in which a cable was cut, a switch or broker was down, or brokers withheld messages. */
export type FilmOutage = {
  readonly kind: "cable" | "node" | "messages";
  /** The name of the cable, switch or broker; for messages, sender and receiver: `pi-1>pi-2`. */
  readonly name: string;
  readonly fromUs: number;
  /** `null` while it lasts. */
  readonly toUs: number | null;
  /** The direction in which data is lost: `both`, or from this end of the cable only. */
  readonly loses: "both" | "fromFirstEnd" | "fromSecondEnd";
  /** When the cut expires, if it does. */
  readonly leaseEndsUs: number | null;
};

/**
 * The requested and observed state of a cable on a real bench, from `fromUs` until this cable's next entry. The two may
 * differ: a relay can fail, and a person needs time to pull a cable.
 */
export type FilmCable = {
  readonly cable: string;
  readonly fromUs: number;
  readonly requested: CableState;
  /** The latest observation; `null` if this cable was never observed. */
  readonly observed: CableState | null;
  /** When it was last observed; `null` while observations continue. */
  readonly lastSeenUs: number | null;
};

export type CableState = "whole" | "cut";

/** Boards report every second, and most cables are observed as often, so a longer silence indicates a problem. */
export const silentAfterUs = 3_000_000;

/** A period in which a client or a board had a role in a service. */
export type FilmRole = Pick<LaneSpan, "fromUs" | "toUs" | "status">;

/** Lists by the name of their service. */
export type ByService<Item> = Readonly<Record<string, readonly Item[]>>;

/** The answers that contradict each other. */
export type FilmContradiction = {
  /** When the client received the wrong answer. Until then, the run was valid. */
  readonly atUs: number;
  readonly reason: string;
  /** Ordered by start time. */
  readonly operations: readonly FilmOperation[];
  /** What they break, as a sentence. */
  readonly text: string;
  /** The messages that explain it, by their rows in the film. Only for learners' nodes. */
  readonly messages?: readonly number[];
};

/** A message that the user has dropped or delayed. */
export type FilmHeldMessage = {
  /** The boards, by their indexes in the bench. */
  readonly from: number;
  readonly to: number;
  readonly sentUs: number;
  /** When it would have arrived. */
  readonly atUs: number;
  /** `null`: it is lost. */
  readonly delayUs: number | null;
};

/** A failure that clients may not have noticed, such as a broken invariant. */
export type FilmFailure = {
  readonly atUs: number;
  readonly text: string;
  /** The indexes in the logs that `text` names. */
  readonly entries?: readonly number[];
};

/** The part of a film that later events can change. Each update replaces it as a whole. */
export type FilmSummary = {
  /** The film is complete up to this time. */
  readonly endUs: number;
  /** The states of each board, in the order of the bench, without gaps. */
  readonly boards: readonly (readonly FilmSpan[])[];
  readonly outages: readonly FilmOutage[];
  /** In chronological order. Empty for simulated and stored runs. */
  readonly cables: readonly FilmCable[];
  readonly heldMessages?: readonly FilmHeldMessage[];
  readonly roles: readonly FilmRole[];
  /** In chronological order. Empty or missing if the boards have only Raft's roles. */
  readonly boardRoles?: readonly BoardRole[];
  /** What the page shows of a service that has no panel. */
  readonly sections: ByService<Section>;
  /** The figures of the whole run, if a service has some, or those of a user's whole test. */
  readonly figures?: readonly Figure[];
  /** From when each lost answer counts as lost, by `keyOf` its operation. Only if the answers need not have one order. */
  readonly lost?: Readonly<Record<string, number>> | undefined;
  /** From when a loss is known that the service's settings do not allow, or may not. */
  readonly unexcusedUs?: number | undefined;
  readonly story: readonly StoryLine[];
  /** What followed each fault. Empty for a user's test, of which the film is only one run. */
  readonly recoveries: readonly Recovery[];
  readonly contradiction: FilmContradiction | null;
  readonly failure: FilmFailure | null;
  /** Only for a run that the worker cannot repeat. */
  readonly explanation?: FailureExplanation | null | undefined;
  /** Why the verdict is `unknown`, if a fault did not happen or a stored run has that verdict. */
  readonly undecided?: string;
  /** Empty before the end of the experiment. */
  readonly expectations: readonly Omit<JudgedExpectation, "outcome">[];
  /** Only for learners' nodes: the contents of their messages, indexed by the column `number`. */
  readonly messageTexts?: readonly string[];
};

/** The continuation of a film. Can be posted to another thread. */
export type FilmPart = {
  readonly summary: FilmSummary;
  readonly messages: Rows<typeof messageColumns>;
  /** By board. */
  readonly logs: readonly Rows<typeof logColumns>[];
  readonly values: readonly Rows<typeof valueColumns>[];
  readonly progress: readonly Rows<typeof progressColumns>[];
  readonly timers: readonly Rows<typeof timerColumns>[];
  readonly texts: TextsPart;
  /** The operations from number `firstOperation` on; some of them may replace earlier, open ones. */
  readonly firstOperation: number;
  readonly operations: readonly FilmOperation[];
  /** In chronological order. */
  readonly serviceEvents: ByService<AnyEvent>;
};

/** A service, as far as a film needs it to forget the past. */
export type Forgetting<Event extends AnyEvent = AnyEvent> = {
  readonly name: string;
  dropEventsBefore(events: readonly Event[], atUs: number): Event[];
};

const noSummary: FilmSummary = {
  endUs: 0,
  boards: [],
  outages: [],
  cables: [],
  roles: [],
  sections: {},
  story: [],
  recoveries: [],
  contradiction: null,
  failure: null,
  expectations: [],
};

/** All that the page draws of one run, from `fromUs` to `summary.endUs`. */
export class Film {
  readonly bench: Bench;
  /** The film is incomplete before this time. */
  fromUs = 0;
  readonly messages = new Columns(messageColumns);
  /** By board. */
  readonly logs: readonly Columns<typeof logColumns>[];
  readonly values: readonly Columns<typeof valueColumns>[];
  readonly progress: readonly Columns<typeof progressColumns>[];
  readonly timers: readonly Columns<typeof timerColumns>[];
  readonly texts = new Texts();
  readonly operations = new OperationList();
  /** Replaying a service's events up to a moment gives its state. Append-only: removing events replaces the array. */
  serviceEvents: Record<string, AnyEvent[]> = {};
  summary = noSummary;

  constructor(bench: Bench) {
    this.bench = bench;
    this.logs = bench.boards.map(() => new Columns(logColumns));
    this.values = bench.boards.map(() => new Columns(valueColumns));
    this.progress = bench.boards.map(() => new Columns(progressColumns));
    this.timers = bench.boards.map(() => new Columns(timerColumns));
  }

  /** The names of the services of which there is something to show. */
  get services(): readonly string[] {
    const { serviceEvents, summary } = this;
    const names = Object.keys({ ...summary.sections, ...serviceEvents });
    return names.filter((name) => serviceEvents[name]?.length || summary.sections[name]?.length);
  }

  /** The index of a board in the bench; -1 if there is no such board. */
  placeOf(board: string | null): number {
    return this.bench.boards.findIndex(({ name }) => name === board);
  }

  /** The states of a board; none if there is no such board. */
  spansOf(board: string | null): readonly FilmSpan[] {
    return this.summary.boards[this.placeOf(board)] ?? [];
  }

  /** Whether the change that an answer acknowledged is gone at a moment. */
  isLostAt({ client, fromUs, toUs }: FilmOperation, atUs: number): boolean {
    return (this.summary.lost?.[keyOf(client, fromUs, toUs)] ?? Number.POSITIVE_INFINITY) <= atUs;
  }

  /** How many acknowledged changes are gone at a moment. */
  lostAt(atUs: number): number {
    return Object.values(this.summary.lost ?? {}).filter((lostUs) => lostUs <= atUs).length;
  }

  /** Removes what happened from `atUs` on. The next part begins there, and replaces the summary and the operations. */
  cut(atUs: number): void {
    for (const rows of [this.messages, ...this.logs, ...this.values, ...this.progress, ...this.timers]) rows.cut(atUs);
    this.serviceEvents = this.#serviceEventsWhere((event) => event.atUs < atUs);
  }

  append(part: FilmPart): void {
    const { summary, messages, firstOperation, operations, serviceEvents } = part;
    this.messages.appendRows(messages);
    for (const [board, rows] of part.logs.entries()) this.logs[board]?.appendRows(rows);
    for (const [board, rows] of part.values.entries()) this.values[board]?.appendRows(rows);
    for (const [board, rows] of part.progress.entries()) this.progress[board]?.appendRows(rows);
    for (const [board, rows] of part.timers.entries()) this.timers[board]?.appendRows(rows);
    this.texts.append(part.texts);
    this.operations.replaceFrom(firstOperation, operations);
    for (const [service, events] of Object.entries(serviceEvents)) {
      this.serviceEvents[service] ??= [];
      for (const event of events) this.serviceEvents[service].push(event);
    }
    this.summary = summary;
  }

  /**
   * The part that a copy of this film is missing if it is complete up to `afterUs`. If that is more than `messagesMax`
   * messages, the part ends earlier than this film.
   */
  since(afterUs: number, messagesMax: number): FilmPart {
    const { messages, logs, summary } = this;
    const first = messages.countBefore(afterUs + 1);
    const limitUs = messages.length - first <= messagesMax ? null : messages.column("endUs")[first + messagesMax];
    // Stop a microsecond early, so that messages with the same time stay in one part.
    const endUs = limitUs == null ? summary.endUs : limitUs - 1;
    const { first: firstOperation, operations } = this.operations.since(afterUs);
    // A copy that lacks the start of the film also needs what describes the state at that point.
    const sinceUs = afterUs < this.fromUs ? 0 : afterUs + 1;
    return {
      summary: { ...summary, endUs },
      messages: messages.slice(first, messages.countBefore(endUs + 1)),
      logs: logs.map((rows) => rows.between(sinceUs, endUs)),
      values: this.values.map((rows) => rows.between(sinceUs, endUs)),
      progress: this.progress.map((rows) => rows.between(sinceUs, endUs)),
      timers: this.timers.map((rows) => rows.between(sinceUs, endUs)),
      texts: this.texts.between(sinceUs, endUs),
      firstOperation,
      operations: operations.filter(({ fromUs }) => fromUs <= endUs),
      serviceEvents: this.#serviceEventsWhere(({ atUs }) => atUs >= sinceUs && atUs <= endUs),
    };
  }

  /**
   * Forgets messages, logs, operations and other events from before `atUs`. The next summary should omit that time, too.
   *
   * @param services Each keeps the earlier events that it still needs.
   */
  forgetBefore(atUs: number, services: readonly Forgetting[]): void {
    if (atUs <= this.fromUs) return;
    this.fromUs = atUs;
    this.messages.forget(this.messages.countBefore(atUs));
    // Keep some earlier rows: they describe the logs and values at `atUs`.
    for (const rows of [...this.logs, ...this.values, ...this.progress, ...this.timers]) {
      rows.forget(Math.max(0, rows.countBefore(atUs) - valueRowsMax));
    }
    const used = [
      ...this.logs.map((rows) => rows.between(0, atUs).command),
      ...this.values.map((rows) => rows.between(0, atUs)).flatMap(({ key, value }) => [key, value]),
    ];
    this.texts.forgetBefore(
      atUs,
      used.flatMap((numbers) => Array.from(numbers)),
    );
    this.operations.forgetBefore(atUs);
    for (const [name, events] of Object.entries(this.serviceEvents)) {
      const service = services.find((each) => each.name === name);
      this.serviceEvents[name] =
        service?.dropEventsBefore(events, atUs) ?? events.filter((event) => event.atUs >= atUs);
    }
  }

  #serviceEventsWhere(isKept: (event: AnyEvent) => boolean): Record<string, AnyEvent[]> {
    return Object.fromEntries(
      Object.entries(this.serviceEvents).map(([name, events]) => [name, events.filter(isKept)]),
    );
  }
}

/** The outages that are in force at a moment. */
export function outagesAt({ summary }: Pick<Film, "summary">, atUs: number): readonly FilmOutage[] {
  return summary.outages.filter(({ fromUs, toUs }) => fromUs <= atUs && (toUs === null || toUs > atUs));
}
