/** After the last fault, sends the generator's requests until each kind works at as many nodes as it did without faults. */

import type { Body } from "../../../../device/node/message.ts";
import type { Random } from "../../../../device/random.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { ServedKind } from "../../plan/workloads/workload.ts";
import type { ModelRecovery, Outage } from "../ending.ts";
import { sideBySide } from "../side-by-side.ts";
import { kindsOf } from "./baseline.ts";
import type { FinalClient } from "./final-client.ts";
import type { Wait } from "./wait.ts";

/** What the probes use. */
export type ProbeParts = {
  /** For each node: the client that sends its probes, and the numbers of the clients for which the generator makes them. */
  readonly senders: readonly { readonly client: FinalClient; readonly indexes: readonly number[] }[];
  readonly wait: Wait;
  readonly random: Random;
  /** See `EndDecisions.nextProbe`. */
  next(client: number, isWanted: (request: Body) => boolean): Body;
  onCall(client: number, call: Call): void;
};

/**
 * A node gets no more probes after so many in a row that were not of a missing kind. The generator no longer makes that. But if
 * a probe of that kind has failed, it is more likely to be rare.
 */
const uselessMax = { untried: 20, failing: 500 } as const;
/** A node has not given up a kind before it has failed so often, and once after the limit. */
const failuresMin = 5;
const pauseUsMin = 50_000;
/**
 * The pause after a failure is the time so far, divided by one of these. Each unknown outcome makes the history harder to check.
 * But a shard refuses most keys, and needs many attempts.
 */
const pauseDivisors = { afterError: 4, afterRefusal: 50 } as const;

/** What the probes of one kind have found. A node leaves `failing` with its first success. */
type Tally = {
  readonly demand: ServedKind;
  readonly serving: Set<string>;
  readonly failing: Map<string, { readonly count: number; readonly last: Call; readonly isLate: boolean }>;
};

/** The probes of one run. */
export class Probes {
  readonly #parts: ProbeParts;
  /** By kind. */
  readonly #tallies: ReadonlyMap<string, Tally>;

  constructor(demands: readonly ServedKind[], parts: ProbeParts) {
    this.#parts = parts;
    this.#tallies = new Map(demands.map((demand) => [demand.kind, { demand, serving: new Set(), failing: new Map() }]));
  }

  /** Calls `then` when each kind works at enough nodes, or no further probe could change that. */
  send(then: (result: Pick<ModelRecovery, "outages" | "untried">) => void): void {
    const end = (): void => {
      const unmet = [...this.#tallies.values()].filter(({ serving, demand }) => serving.size < demand.nodes);
      const untried = unmet.filter((tally) => outageOf(tally) === null).map(({ demand }) => demand.kind);
      then({ outages: unmet.flatMap((tally) => outageOf(tally) ?? []), untried });
    };
    sideBySide(this.#parts.senders, (sender, done) => this.#probe(sender, done), end);
  }

  #probe({ client, indexes }: ProbeParts["senders"][number], then: () => void): void {
    const { wait, next, onCall } = this.#parts;
    const { node } = client;
    const isWanted = (request: Body) => this.#talliesOf(request).some((tally) => isOpen(tally, node));
    let [sent, useless] = [0, 0];
    const sendNext = (): void => {
      const index = indexes[sent % indexes.length];
      const open = [...this.#tallies.values()].filter((tally) => isOpen(tally, node));
      const limit = open.some(({ failing }) => failing.has(node)) ? uselessMax.failing : uselessMax.untried;
      if (index === undefined || open.length === 0 || useless >= limit) {
        then();
        return;
      }
      const [request, isLate] = [next(index, isWanted), wait.isOver];
      const isUseful = isWanted(request);
      sent += 1;
      useless = isUseful ? 0 : useless + 1;
      client.ask(request, (call) => {
        onCall(index, call);
        for (const tally of this.#talliesOf(request)) note(tally, call, isLate);
        wait.pause(isUseful && call.outcome !== "ok" ? this.#pauseAfter(call) : 0, sendNext);
      });
    };
    wait.pause(0, sendNext);
  }

  /** It varies, since nodes that take turns with a generator of consecutive keys might each miss their own shard for ever. */
  #pauseAfter({ request, outcome }: Call): number {
    const { wait, random } = this.#parts;
    const isUsual = this.#talliesOf(request).some(({ demand }) => demand.steadyNodes < demand.nodes);
    const divisor = outcome === "fail" || isUsual ? pauseDivisors.afterRefusal : pauseDivisors.afterError;
    const pauseUs = Math.max(pauseUsMin, Math.round(wait.waitedUs / divisor));
    return random.between(Math.floor(pauseUs / 2), pauseUs);
  }

  #talliesOf(request: Body): readonly Tally[] {
    return kindsOf(request).flatMap((kind) => this.#tallies.get(kind) ?? []);
  }
}

/** `null` if no probe of this kind has failed, except at nodes that then served it. */
function outageOf(tally: Tally): Outage | null {
  if (tally.failing.size === 0) return null;
  const outage = { ...tally.demand, serving: [...tally.serving] };
  const lastCalls = Array.from(tally.failing.values(), ({ last }) => last);
  const failures = lastCalls.filter(({ node }) => hasGivenUp(tally, node));
  return failures.length > 0 ? { ...outage, failures } : { ...outage, failures: lastCalls, isTooRare: true };
}

/** Whether another request of this kind to this node could change the result. */
function isOpen(tally: Tally, node: string): boolean {
  return tally.serving.size < tally.demand.nodes && !tally.serving.has(node) && !hasGivenUp(tally, node);
}

function hasGivenUp({ failing }: Tally, node: string): boolean {
  const { count = 0, isLate = false } = failing.get(node) ?? {};
  return isLate && count >= failuresMin;
}

function note({ serving, failing }: Tally, call: Call, isLate: boolean): void {
  const { node, outcome } = call;
  if (outcome === "ok") serving.add(node);
  if (serving.has(node)) failing.delete(node);
  else failing.set(node, { count: (failing.get(node)?.count ?? 0) + 1, last: call, isLate });
}
