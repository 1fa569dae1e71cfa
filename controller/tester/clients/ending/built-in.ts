/** The final requests of the built-in workloads, which follow Maelstrom's rules and add some for real servers. */

import { keyOf } from "../../../../device/node/exact-json.ts";
import { type Body, errorCodes } from "../../../../device/node/message.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { drawnKinds } from "../../plan/faults/nemesis.ts";
import type { RunSettings } from "../../plan/settings.ts";
import { settleUs } from "../../plan/workloads/workload.ts";
import { FinalClient } from "./final-client.ts";
import type { EndingParts, Recovery } from "./parts.ts";
import { type Routine, sideBySide } from "./routine.ts";
import { pause, stalledUsMax, Wait } from "./wait.ts";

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

/** Waits until the nodes answer again, and reads their data. Returns `undefined` if there is nothing to read or wait for. */
export function* endBuiltIn(settings: RunSettings, parts: EndingParts): Routine<Recovery | undefined> {
  const { requests, calls, world, boards } = parts;
  const rounds = new Rounds(settings, parts);
  const fromUs = world.nowUs;
  const end = (reads: Recovery["reads"], outcome: Outcome, isRecorded = true): Recovery => {
    if (isRecorded) for (const call of outcome.calls) calls.push(call);
    const inOrder = (some: readonly string[]) => rounds.nodes.filter((node) => some.includes(node));
    return {
      reads,
      answering: inOrder(outcome.answering),
      lacking: inOrder(outcome.lacking),
      fromUs,
      toUs: world.nowUs,
    };
  };
  const hasServed = calls.some(({ outcome }) => outcome === "ok");
  const [first, reads] = [requests.final(null), requests.readBack?.() ?? []];
  if (first === null) {
    if (hasServed && reads.length > 0) return end("every key", yield* rounds.read(roundOf(reads, "one")));
    if (!hasServed || settings.scheduled.length + drawnKinds(settings).length === 0) return undefined;
    return end("probe", yield* rounds.run(roundOf([requests.next(0)], "one")), false);
  }
  const needs = hasServed && settings.network !== undefined ? "all" : "none";
  const probed = needs === "all" ? yield* rounds.run(roundOf([first], needs)) : null;
  if (probed !== null && probed.lacking.length > 0) return end("every node", probed, false);
  const quietUs = world.nowUs;
  yield* new Wait(parts, settleUs).untilOver();
  const hasSettled = boards !== undefined && boards.stalledUs(Math.max(quietUs, boards.quietSinceUs())) < stalledUsMax;
  const next: Round["next"] = (ofNode) =>
    ofNode.at(-1)?.outcome === "info" ? null : requests.final(ofNode.at(-1) ?? null);
  return { ...end("every node", yield* rounds.read({ next, needs })), ...(hasSettled && { hasSettled }) };
}

/** The rounds of one run. */
class Rounds {
  readonly nodes: readonly string[];
  readonly #settings: RunSettings;
  readonly #parts: EndingParts;
  readonly #limitUs: number;
  /** Set for servers that have all served together. Their refusals are not those of followers. */
  readonly #mustAllServe: boolean;

  constructor(settings: RunSettings, parts: EndingParts) {
    this.#settings = settings;
    this.#parts = parts;
    this.nodes = settings.bench.boards.map(({ name }) => name);
    this.#limitUs = Math.max(recoveryUsMin, (settings.network?.startSeconds ?? 0) * 1_000_000);
    this.#mustAllServe = settings.network !== undefined && haveServedTogether(parts.calls, this.nodes.length);
  }

  /** Runs a round of reads. Servers get further ones while something is missing, since a replica may still catch up. */
  *read(round: Round): Routine<Outcome> {
    let calls: Call[] = [];
    let wait: Wait | undefined;
    for (;;) {
      const waitedUs = wait?.waitedUs ?? 0;
      const outcome = yield* this.run(round);
      calls = [...calls, ...outcome.calls];
      if (waitedUs >= this.#limitUs || outcome.lacking.length > 0 || !this.#mayCatchUp(calls, round))
        return { ...outcome, calls };
      wait ??= new Wait(this.#parts, this.#limitUs);
      yield* pause(this.#parts, Math.max(rereadUs, Math.min(waitedUs, this.#limitUs - waitedUs)));
    }
  }

  *run(round: Round): Routine<Outcome> {
    const outcome: Outcome = { calls: [], answering: [], lacking: [], progressUs: this.#parts.world.nowUs };
    yield* sideBySide(this.nodes.map((node) => this.#askNode(node, round, outcome)));
    return outcome;
  }

  #mayCatchUp(finals: readonly Call[], { needs }: Round): boolean {
    const { workload, workloadSettings, network } = this.#settings;
    if (network === undefined || workload.forbidsOldReads === true) return false;
    const calls = [...this.#parts.calls, ...finals];
    if ((workload.losses?.(calls).count ?? 0) > 0) return true;
    return needs === "all" && workload.judge(calls, workloadSettings).isOverdue === true;
  }

  *#askNode(node: string, { next, needs }: Round, outcome: Outcome): Routine {
    const { world, patienceUs } = this.#parts;
    const isServer = this.#settings.network !== undefined;
    const timeoutUsMax = Math.max(patiencesMax * patienceUs, isServer ? this.#limitUs / 2 : 0);
    const client = new FinalClient(this.#parts);
    const calls: Call[] = [];
    let timeoutUs = patienceUs;
    let hungUs = Number.NEGATIVE_INFINITY;
    let call: Call | undefined;
    for (let body = next(calls); body !== null;) {
      const isRepeat = keyOf(body) === keyOf(call?.request);
      yield* pause(this.#parts, isRepeat ? repeatUs : needs === "one" ? this.#gapUs : 0);
      call = yield* client.ask(node, body, timeoutUs);
      // A node of Maelstrom may ignore requests unless it leads. An adapter leaves an outcome open only if its server hangs.
      const hangs = isServer && call.outcome === "info";
      if (hangs) hungUs = world.nowUs;
      const hasJustHung = !hangs && world.nowUs - hungUs < refusalUsMax;
      if (call.outcome === "ok" || needs === "none") {
        calls.push(call);
        outcome.calls.push(call);
        outcome.progressUs = world.nowUs;
        body = next(calls);
      } else if (!hasJustHung && this.#givesUp(call, hangs || needs === "all", outcome)) return;
      else if (call.answer === null)
        timeoutUs = Math.min(timeoutUs + (isServer ? timeoutUs : patienceUs), timeoutUsMax);
    }
    if (call?.outcome === "ok") outcome.answering.push(node);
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
    return Math.min(repeatUs, Math.ceil((1_000_000 * this.nodes.length) / this.#settings.requestsPerSecond));
  }

  #stalledUs(sinceUs: number): number {
    return Math.min(this.#parts.boards?.stalledUs(sinceUs) ?? 0, stalledUsMax);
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
