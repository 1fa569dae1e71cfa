/**
 * Demands of the nodes what a model file demands after the last fault: by the deadline, each node gives an accepted answer to
 * each request, and some node serves it. A request is repeated until that holds, or until it is the witness of an outage.
 */

import { appendTo } from "../../../../device/lists.ts";
import type { Body } from "../../../../device/node/message.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { clientNodesOf, type RunSettings } from "../../plan/settings.ts";
import type { EndDemands } from "../../plan/workloads/workload.ts";
import { type Reception, receptionOf } from "../accepted.ts";
import { demandsAnswers } from "../unanswered.ts";
import type { FinalClient } from "./final-client.ts";
import type { EndingParts, Outage } from "./parts.ts";
import type { Routine } from "./routine.ts";
import { pause, Wait } from "./wait.ts";

/** A request, and what follows its calls. */
export type Errand = {
  readonly client: FinalClient;
  /** The next request. An error replaces it, since a request that may have had an effect must not be sent again. */
  request: Body;
  afterError(): Body;
  onCall(call: Call, reception: Reception): void;
};

/** Each unknown outcome makes the history harder to check, so a pause is this share of the time for which its request has failed. */
const pauses = { share: 1 / 4, usMin: 100_000 } as const;
/** A node may need some requests to replace its dead connections. So it is tried for this long after the deadline. */
const graceUs = 2_000_000;
/** Requests that follow each other at once would make the nodes' messages look like a flood. Those grow with the pairs of nodes. */
const gapUsPerPair = 200;
/** If requests may get lost, the wait has time for so many timeouts. */
const timeoutsInWait = 6;

/** The nodes of one run, after its last fault. */
export class Service {
  /** The nodes with clients. */
  readonly nodes: readonly string[];
  readonly limitUs: number;
  readonly sinceFault: Wait;
  /** The first one. No request is sent after it. */
  outage: Outage | null = null;
  readonly #settings: RunSettings;
  readonly #parts: EndingParts;
  readonly #mustRecover: boolean;
  readonly #mustAnswer: boolean;
  /** Begins again with each request that is served. */
  #sinceService: Wait;
  /** By node: the time of its first error, and its errors after the deadline. */
  readonly #failingUs = new Map<string, number>();
  readonly #lateErrors = new Map<string, Call[]>();

  constructor(settings: RunSettings, { recoveryMs, mustRecover }: EndDemands, parts: EndingParts) {
    this.#settings = settings;
    this.#parts = parts;
    this.nodes = clientNodesOf(settings);
    this.limitUs = 1_000 * recoveryMs;
    this.sinceFault = new Wait(parts, this.limitUs);
    this.#sinceService = this.sinceFault;
    // All nodes may depend on one backend.
    const hasDamagedBackend = settings.bench.boards.some(
      ({ name }) => !this.nodes.includes(name) && parts.boards?.isDamaged(name) === true,
    );
    this.#mustRecover = parts.records().faults.length === 0 || (mustRecover && !hasDamagedBackend);
    this.#mustAnswer = demandsAnswers(parts.records(), settings.workload);
  }

  /** Whether a node may fail for good. One whose files are damaged may. */
  isExempt(node: string): boolean {
    return !this.#mustRecover || this.#parts.boards?.isDamaged(node) === true;
  }

  /** Asks a node until it gives an accepted answer, and an exempt node once. Returns the last call; `null` after an outage. */
  *ask(node: string, errand: Errand): Routine<Call | null> {
    const { network, bench, workload } = this.#settings;
    for (;;) {
      yield* pause(this.#parts, network === undefined ? gapUsPerPair * bench.boards.length ** 2 : 0);
      if (this.outage !== null) return null;
      const wait = this.#settings.allowsErrors === true ? this.#sinceService : this.sinceFault;
      const isLate = wait.isOver;
      const call = yield* errand.client.ask(node, errand.request, this.#timeoutUsFor(errand.request));
      const reception = receptionOf(call, workload);
      if (reception === "served") this.#sinceService = new Wait(this.#parts, this.limitUs);
      errand.onCall(call, reception);
      if (reception !== "error" || this.isExempt(node)) return call;
      yield* this.#noteError(call, wait, isLate);
      errand.request = errand.afterError();
    }
  }

  /** Asks these nodes in turn, until an answer is no refusal. @param isEnough Whether an accepted answer ends the errand. */
  *serve(nodes: readonly string[], errand: Errand, isEnough: (reception: Reception) => boolean): Routine {
    const { workload } = this.#settings;
    for (;;) {
      const wait = this.#sinceService;
      const isLate = wait.isOver;
      const calls: Call[] = [];
      for (const node of nodes) {
        const call = yield* this.ask(node, errand);
        if (call === null || isEnough(receptionOf(call, workload))) return;
        calls.push(call);
      }
      if (isLate && wait === this.#sinceService) {
        const isExcused =
          this.nodes.some((node) => this.isExempt(node)) ||
          calls.some((call) => receptionOf(call, workload) !== "refused");
        this.outage ??= { kind: "refusals", calls, ...(isExcused && { isExcused }) };
        return;
      }
      yield* wait.pause(Math.max(pauses.usMin, pauses.share * wait.waitedUs));
    }
  }

  /** A node that is only slow has recovered, so a client waits as long as an answer may take. */
  #timeoutUsFor(request: Body): number {
    const { patienceUs } = this.#parts;
    if (this.#settings.workload.mayWait?.(request) === true) return patienceUs;
    return Math.max(patienceUs, Math.round(this.limitUs / (this.#mustAnswer ? 1 : timeoutsInWait)));
  }

  /** Pauses before the next attempt, or finds an outage. @param isLate Whether the request was sent after the deadline. */
  *#noteError(call: Call, wait: Wait, isLate: boolean): Routine {
    const { node, answer } = call;
    const { nowUs } = this.#parts.world;
    const hasHung = answer === null && this.#mustAnswer;
    if (isLate || hasHung) {
      appendTo(this.#lateErrors, node, call);
      const calls = this.#lateErrors.get(node) ?? [];
      if (hasHung || nowUs - (calls[0] ?? call).invokedAtUs >= graceUs) this.outage ??= { kind: "errors", calls };
      else yield* pause(this.#parts, pauses.usMin);
      return;
    }
    const sinceUs = Math.max(this.#failingUs.get(node) ?? nowUs, nowUs - wait.waitedUs);
    this.#failingUs.set(node, sinceUs);
    yield* wait.pause(Math.max(pauses.usMin, pauses.share * (nowUs - sinceUs)));
  }
}
