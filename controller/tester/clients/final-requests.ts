/** The end of a run with a built-in workload: after the last fault, waits until the nodes answer again, and reads their data. */

import { keyOf } from "../../../device/node/exact-json.ts";
import { type Body, errorCodes } from "../../../device/node/message.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { drawnKinds } from "../plan/faults/nemesis.ts";
import type { RunSettings } from "../plan/settings.ts";
import { settleUs } from "../plan/workloads/workload.ts";
import type { FinalParts, Recovery } from "./ending.ts";
import { sideBySide } from "./side-by-side.ts";

/** One sequence of requests to each node. */
type Round = {
  /** The request after these calls of one node; `null` after the last. */
  next(calls: readonly Call[]): Body | null;
  /** Whose answers are needed. With `none`, no request is repeated, and one that fails is recorded. */
  readonly needs: "one" | "all" | "none";
};

/** `calls` are in the order of their ends. */
type Outcome = { readonly calls: Call[]; readonly answering: string[]; readonly lacking: string[]; progressUs: number };

/** How long the nodes may go without any success. */
const recoveryUsMin = 60_000_000;
/** Once a node has answered all, how long the others may refuse. Some servers answer only at their leader. */
const refusalUsMax = 2_000_000;
/** The pause before a request that equals the one before it. */
const repeatUs = 200_000;
/** The first pause before servers that lack something are read again. Each further one is as long as all before it. */
const rereadUs = 1_000_000;
/** Without a network, each timeout lengthens the next one, up to this many times the usual. */
const patiencesMax = 5;

/** The final requests of one run. */
export class FinalRequests {
  readonly #settings: RunSettings;
  readonly #parts: FinalParts;
  readonly #nodes: readonly string[];
  readonly #fromUs: number;
  readonly #limitUs: number;
  /** Set for servers that have all served together. Their refusals are not those of followers. */
  readonly #mustAllServe: boolean;
  readonly #onEnd: (calls: readonly Call[], recovery?: Recovery) => void;

  constructor(settings: RunSettings, parts: FinalParts, onEnd: (calls: readonly Call[], recovery?: Recovery) => void) {
    this.#settings = settings;
    this.#parts = parts;
    this.#nodes = settings.bench.boards.map(({ name }) => name);
    this.#fromUs = parts.world.nowUs;
    this.#limitUs = Math.max(recoveryUsMin, (settings.network?.startSeconds ?? 0) * 1_000_000);
    this.#mustAllServe = settings.network !== undefined && haveServedTogether(parts.calls, this.#nodes.length);
    this.#onEnd = onEnd;
  }

  /** @param hasServed Whether any request has succeeded. Otherwise there is nothing to wait for. */
  begin(hasServed: boolean): void {
    const { network, scheduled } = this.#settings;
    const { requests } = this.#parts;
    const [first, reads] = [requests.final(null), requests.readBack?.() ?? []];
    if (first !== null && hasServed && network !== undefined) {
      this.#run(roundOf([first], "all"), (probed) => {
        if (probed.lacking.length > 0) this.#end("every node", { ...probed, calls: [] });
        else this.#readEveryNode(this.#parts.world.nowUs, "all");
      });
    } else if (first !== null) this.#readEveryNode(this.#fromUs, "none");
    else if (hasServed && reads.length > 0) this.#read(roundOf(reads, "one"), (read) => this.#end("every key", read));
    else if (hasServed && scheduled.length + drawnKinds(this.#settings).length > 0) {
      this.#run(roundOf([requests.next(0)], "one"), (probed) => this.#end("probe", { ...probed, calls: [] }));
    } else this.#onEnd([]);
  }

  /** Asks each node for its state after a quiet time. */
  #readEveryNode(healedUs: number, needs: Round["needs"]): void {
    const next = (calls: readonly Call[]): Body | null =>
      calls.at(-1)?.outcome === "info" ? null : this.#parts.requests.final(calls.at(-1) ?? null);
    this.#afterQuietTime(healedUs, (hasSettled) =>
      this.#read({ next, needs }, (read) => this.#end("every node", read, hasSettled)),
    );
  }

  #afterQuietTime(healedUs: number, then: (hasSettled: boolean) => void): void {
    const { world, boards } = this.#parts;
    const sinceUs = Math.max(healedUs, boards?.quietSinceUs() ?? 0);
    const stalledUs = this.#stalledUs(sinceUs);
    const settledUs = sinceUs + settleUs + stalledUs;
    if (settledUs > world.nowUs) world.queue.at(settledUs, () => this.#afterQuietTime(healedUs, then));
    else then(boards !== undefined && stalledUs < recoveryUsMin);
  }

  /** Runs a round of reads. Servers get further ones while something is missing, since a replica may still catch up. */
  #read(round: Round, then: (outcome: Outcome) => void, earlier: readonly Call[] = [], missedUs?: number): void {
    const { world } = this.#parts;
    const waitedUs = missedUs === undefined ? 0 : world.nowUs - missedUs - this.#stalledUs(missedUs);
    this.#run(round, (outcome) => {
      const calls = [...earlier, ...outcome.calls];
      const { nowUs } = world;
      const pauseUs = Math.max(rereadUs, Math.min(waitedUs, this.#limitUs - waitedUs));
      if (waitedUs < this.#limitUs && outcome.lacking.length === 0 && this.#mayCatchUp(calls, round)) {
        world.queue.at(nowUs + pauseUs, () => this.#read(round, then, calls, missedUs ?? nowUs));
      } else then({ ...outcome, calls });
    });
  }

  #mayCatchUp(finals: readonly Call[], { needs }: Round): boolean {
    const { workload, workloadSettings, network } = this.#settings;
    if (network === undefined || workload.forbidsOldReads === true) return false;
    const calls = [...this.#parts.calls, ...finals];
    if ((workload.losses?.(calls).count ?? 0) > 0) return true;
    return needs === "all" && workload.judge(calls, workloadSettings).isOverdue === true;
  }

  #end(reads: Recovery["reads"], { calls, answering, lacking }: Outcome, hasSettled = false): void {
    const inOrder = (nodes: readonly string[]): readonly string[] => this.#nodes.filter((node) => nodes.includes(node));
    const times = { fromUs: this.#fromUs, toUs: this.#parts.world.nowUs, ...(hasSettled && { hasSettled }) };
    this.#onEnd(calls, { reads, answering: inOrder(answering), lacking: inOrder(lacking), ...times });
  }

  #run(round: Round, then: (outcome: Outcome) => void): void {
    const outcome: Outcome = { calls: [], answering: [], lacking: [], progressUs: this.#parts.world.nowUs };
    sideBySide(
      this.#nodes,
      (node, done) => this.#askNode(node, round, outcome, done),
      () => then(outcome),
    );
  }

  #askNode(node: string, { next, needs }: Round, outcome: Outcome, then: () => void): void {
    const { world, clients, patienceUs, newClient } = this.#parts;
    const isServer = this.#settings.network !== undefined;
    const timeoutUsMax = Math.max(patiencesMax * patienceUs, isServer ? this.#limitUs / 2 : 0);
    const calls: Call[] = [];
    let client = newClient();
    let timeoutUs = patienceUs;
    let hungUs = Number.NEGATIVE_INFINITY;
    const ask = (body: Body, pauseUs: number): void => {
      world.queue.at(world.nowUs + pauseUs, () => clients.ask({ client, node, body, timeoutUs }, true, take));
    };
    const goOn = (): void => {
      const [body, last] = [next(calls), calls.at(-1)];
      if (body === null) {
        if (last?.outcome === "ok") outcome.answering.push(node);
        then();
      } else if (keyOf(body) === keyOf(last?.request)) ask(body, repeatUs);
      else ask(body, needs === "one" ? this.#gapUs : 1);
    };
    const take = (call: Call): void => {
      // A node of Maelstrom may ignore requests unless it leads. An adapter leaves an outcome open only if its server hangs.
      const hangs = isServer && call.outcome === "info";
      if (hangs) hungUs = world.nowUs;
      const hasJustHung = !hangs && world.nowUs - hungUs < refusalUsMax;
      if (call.outcome === "ok" || needs === "none") {
        calls.push(call);
        outcome.calls.push(call);
        outcome.progressUs = world.nowUs;
        goOn();
      } else if (!hasJustHung && this.#givesUp(call, hangs || needs === "all", outcome)) then();
      else {
        if (call.outcome === "info") client = newClient();
        if (call.answer === null) timeoutUs = Math.min(timeoutUs + (isServer ? timeoutUs : patienceUs), timeoutUsMax);
        ask(call.request, repeatUs);
      }
    };
    goOn();
  }

  /** Whether a failed call is a node's last. If its answer was needed, notes that. */
  #givesUp({ node, invokedAtUs }: Call, isMissed: boolean, { answering, lacking, progressUs }: Outcome): boolean {
    const { world, boards } = this.#parts;
    const mustServe = isMissed || (this.#mustAllServe && boards?.isDamaged(node) !== true);
    const isNeeded = answering.length === 0 || (mustServe && boards?.hasResigned(node) !== true);
    // A server may have recovered during a long timeout, and dropped the request.
    const triedUs = this.#settings.network !== undefined && isNeeded ? invokedAtUs : world.nowUs;
    if (triedUs - progressUs - this.#stalledUs(progressUs) < (isNeeded ? this.#limitUs : refusalUsMax)) return false;
    if (isNeeded) lacking.push(node);
    return true;
  }

  /** Reads that follow each other at once would make the nodes' messages look like a flood. Packets are not counted. */
  get #gapUs(): number {
    if (this.#settings.network !== undefined) return 1;
    return Math.min(repeatUs, Math.ceil((1_000_000 * this.#nodes.length) / this.#settings.requestsPerSecond));
  }

  /** However great the load of the machine is, a run must end. */
  #stalledUs(sinceUs: number): number {
    return Math.min(this.#parts.boards?.stalledUs(sinceUs) ?? 0, recoveryUsMin);
  }
}

/**
 * Whether all nodes have succeeded with no failure in between. After a failure each must do so twice, since a failover
 * also lets two nodes succeed in a row.
 */
function haveServedTogether(calls: readonly Call[], nodeCount: number): boolean {
  const serving = new Set<string>();
  let roundsLeft = 1;
  for (const { node, outcome, answer } of calls) {
    if (answer?.["code"] === errorCodes.transactionConflict) continue;
    const isServed = outcome === "ok";
    if (isServed && serving.add(node).size < nodeCount) continue;
    roundsLeft = isServed ? roundsLeft - 1 : 2;
    if (roundsLeft === 0) return true;
    serving.clear();
  }
  return false;
}

function roundOf(bodies: readonly Body[], needs: Round["needs"]): Round {
  return { next: ({ length }) => bodies[length] ?? null, needs };
}
