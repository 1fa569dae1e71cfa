/** Builds the parts of a film from the events of any run: simulated, stored or live. */

import { boardOf } from "../../../device/transport/message-codec.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { FailureExplanation } from "../../base/failure-explanation.ts";
import { historyOf } from "../../check/history/operations.ts";
import { Chronicler } from "../../experiment/analysis/chronicler.ts";
import { type ConcludedRun, concludeRun } from "../../experiment/analysis/conclude.ts";
import type { Experiment } from "../../experiment/model.ts";
import type { RunEvent, RunResult } from "../../experiment/run-result.ts";
import type { AnyEvent } from "../../experiment/services/findings.ts";
import type { Service } from "../../experiment/services/service.ts";
import { ClientEntries } from "./client-entries.ts";
import { Columns } from "./columns.ts";
import { type Fate, type FilmPart, fates, type MessageKind, messageColumns, messageKinds } from "./film.ts";
import { LogRecorder } from "./log-recorder.ts";
import { Outages } from "./outages.ts";
import { filmOperations, summaryOf } from "./summary.ts";
import { Texts } from "./texts.ts";

/** When a message was sent, when its flight ended, and how. */
export type Flight = { readonly sentUs: number; readonly endUs: number; readonly fate: Fate };

type Explain = (run: ConcludedRun) => FailureExplanation | null;

export class FilmBuilder {
  readonly #explain: Explain | undefined;
  readonly #experiment: Experiment;
  readonly #bench: Bench;
  readonly #chronicler: Chronicler;
  readonly #outages: Outages;
  readonly #messages = new Columns(messageColumns);
  readonly #logs: readonly LogRecorder[];
  readonly #texts = new Texts();
  readonly #entries = new ClientEntries();
  readonly #services: readonly Service[];
  #serviceEvents: Record<string, AnyEvent[]> = {};
  readonly #places: ReadonlyMap<string, number>;
  /** The start of the next part. The page already has everything before it. */
  #sinceUs = 0;
  /** The number of operations in earlier histories, and in the current one up to the last part. */
  #operationsBefore = 0;
  #operations = 0;
  /** How many of the first operations were complete in the last part; infinite if that was skipped. Reset with a new history. */
  #completed = 0;

  /** @param explain Only for a run that the worker cannot repeat. The page's first worker lacks that code. */
  constructor(experiment: Experiment, bench: Bench, services: readonly Service[], explain?: Explain) {
    this.#explain = explain;
    this.#experiment = experiment;
    this.#bench = bench;
    this.#outages = new Outages(bench);
    this.#chronicler = new Chronicler(bench, services);
    this.#chronicler.onManualChange = ({ act, cable }, atUs) => {
      this.addAction(act === "pulled" ? { kind: "cut", cable, direction: "both" } : { kind: "heal", cable }, atUs);
    };
    this.#services = services;
    this.#logs = bench.boards.map(() => new LogRecorder(this.#texts));
    this.#places = new Map(bench.boards.map(({ name }, place) => [name, place]));
  }

  /** The index of a member's board in the bench; `null` if the bench has no such board. */
  placeOf(member: string): number | null {
    return this.#places.get(boardOf(member)) ?? null;
  }

  addEvent(event: RunEvent): void {
    this.#chronicler.add(event);
    for (const { name, eventKinds } of this.#services) {
      if (!eventKinds.includes(event.kind)) continue;
      this.#serviceEvents[name] ??= [];
      this.#serviceEvents[name].push(event);
    }
  }

  addTerm(member: string, term: number, atUs: number): void {
    this.#chronicler.addTerm(boardOf(member), term, atUs);
  }

  /** @param leaseEndsUs When a cut expires; `null` if it does not. */
  addAction(action: BenchAction, atUs: number, leaseEndsUs: number | null = null): void {
    this.#outages.add(action, atUs, leaseEndsUs);
  }

  /** Whether a cut that is in force now keeps this message from its receiver. */
  isStopped({ from, to }: PeerMessage): boolean {
    return this.#outages.stops(boardOf(from), boardOf(to));
  }

  addMessage(message: PeerMessage, { sentUs, endUs, fate }: Flight): void {
    const [from, to] = [this.placeOf(message.from), this.placeOf(message.to)];
    if (from === null || to === null) return;
    const [kind, isReply] = kindsOf[message.type];
    this.#messages.append({
      endUs,
      flightUs: endUs - sentUs,
      from,
      to,
      kind: messageKinds.indexOf(kind),
      isReply: Number(isReply),
      granted: Number(message.type === "fetch" ? !message.isFlushing : "granted" in message && message.granted),
      fate: fates.indexOf(fate),
      term: "term" in message ? message.term : 0,
      entries: "entries" in message ? message.entries.length : 0,
      number: numberOf(message),
      round: "round" in message ? message.round : 0,
    });
    if ("entries" in message) this.#entries.add(message, endUs);
  }

  /** The recorder of a member's log and values; none if the bench has no such board. */
  logOf(member: string): LogRecorder | undefined {
    return this.#logs[this.placeOf(member) ?? -1];
  }

  /** Begins the next part at `atUs`, which is now. */
  beginPart(atUs: number): void {
    this.#messages.take();
    LogRecorder.take(this.#logs, this.#texts);
    this.#serviceEvents = {};
    // Older entries cannot belong to an operation that is still open.
    this.#entries.forgetBefore(atUs - this.#experiment.workload.timeoutUs);
    this.#sinceUs = atUs;
    this.#completed = Number.POSITIVE_INFINITY;
  }

  /**
   * The film since the last part. `run` is the run so far.
   *
   * @param isOver Whether its expectations are decided.
   * @param shown The operations to show, if they include some that are not checked.
   */
  take(run: RunResult, isOver: boolean, shown = run.history): FilmPart {
    const concluded = concludeRun(this.#experiment, this.#bench, run, this.#chronicler);
    const { operations } = shown === run.history ? concluded.history : historyOf(shown);
    const open = operations.findIndex(({ completedAtUs }) => completedAtUs === null || completedAtUs >= this.#sinceUs);
    // Clients on a rack's boards report late, so an operation may have completed before the last part.
    const first = Math.min(open === -1 ? operations.length : open, this.#completed);
    this.#operations = operations.length;
    const part = {
      summary: {
        ...summaryOf(concluded, this.#outages.all, isOver),
        ...(this.#explain && { explanation: this.#explain(concluded) }),
      },
      messages: this.#messages.take(),
      ...LogRecorder.take(this.#logs, this.#texts),
      firstOperation: this.#operationsBefore + first,
      operations: filmOperations(operations.slice(first), this.#entries),
      serviceEvents: this.#serviceEvents,
    };
    this.beginPart(run.durationUs);
    const firstOpen = operations.findIndex(({ completedAtUs }) => completedAtUs === null);
    this.#completed = firstOpen === -1 ? operations.length : firstOpen;
    return part;
  }

  /** Starts a new history with the next part. No operation may be open in the last part. */
  beginHistory(): void {
    this.#operationsBefore += this.#operations;
    this.#operations = 0;
    this.#completed = 0;
  }

  /** Omits what ended before `atUs` from the next summaries. */
  forgetBefore(atUs: number): void {
    this.#chronicler.forgetBefore(atUs);
    this.#outages.forgetBefore(atUs);
  }
}

function numberOf(message: PeerMessage): number {
  switch (message.type) {
    case "append":
    case "fetchReply":
      return message.prevIndex + message.entries.length;
    case "appendAccepted":
      return message.matchIndex;
    case "fetch":
    case "fetchDiverged":
      return message.prevIndex;
    default:
      return 0;
  }
}

/** The kind of each message in a film, and whether it is a reply. */
const kindsOf: { readonly [Type in PeerMessage["type"]]: readonly [MessageKind, boolean] } = {
  preVote: ["preVote", false],
  preVoteReply: ["preVote", true],
  vote: ["vote", false],
  voteReply: ["vote", true],
  append: ["append", false],
  appendAccepted: ["append", true],
  appendRejected: ["append", true],
  heartbeat: ["heartbeat", false],
  heartbeatReply: ["heartbeat", true],
  announce: ["announce", false],
  fetch: ["fetch", false],
  fetchReply: ["fetch", true],
  fetchDiverged: ["diverged", true],
  redirect: ["redirect", true],
  snapshot: ["snapshot", false],
  snapshotReply: ["snapshot", true],
  timeoutNow: ["other", false],
  readIndex: ["other", false],
  readIndexReply: ["other", true],
  join: ["other", false],
  joinOffer: ["other", true],
  wentBack: ["other", true],
  forward: ["other", false],
  forwardReply: ["other", true],
};
