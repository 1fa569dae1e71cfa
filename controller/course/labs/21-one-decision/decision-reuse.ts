/**
 * Finds the history after which a ballot is used twice. Ballots such as `10 * round + index` collide for one pair of nodes,
 * and rounds that are saved in blocks repeat after a restart in one round of a block. Chance would miss both.
 *
 * Proposers are cut off, and ask again and again. This only aims: the caller plays plots from there, and judges their decisions.
 */

import type { FreeRun, Step } from "../../search/free-run.ts";
import type { Adversary } from "./decision-adversary.ts";
import { proposal } from "./decision-rules.ts";

/** Two proposers, and the steps after which their next requests have the ballot in question. */
export type Reuse = { readonly rivals: readonly string[]; readonly opening: readonly Step[] };

/** A new run, with its adversary. */
export type Probe = { readonly run: FreeRun; readonly adversary: Adversary };

/** A request of a node, and the number of the run's steps before it. */
type Attempt = { readonly node: string; readonly steps: number; readonly request: string };

/** Enough for a round with two digits. Further attempts need a timer, since a story cannot list so many clients. */
export const fewAttempts = 12;
/** Each block of rounds ends like the previous one. */
const blocksMax = 3;

/** Two nodes that send the same request. */
export function findCollision(probe: Probe, attemptsMax: number): Reuse | null {
  const known = new Map<string, Attempt>();
  for (const attempt of attemptsOf(probe, probe.run.ids, attemptsMax)) {
    const other = known.get(attempt.request) ?? attempt;
    known.set(attempt.request, other);
    if (other.node === attempt.node) continue;
    const opening = [other, attempt].flatMap((each) => stepsBefore(probe.run, each));
    return { rivals: [other.node, attempt.node], opening };
  }
  return null;
}

/** A node that sends an earlier request again after a restart. Its rival makes as many attempts, to have as high a ballot. */
export function findRepetition(createProbe: () => Probe, attemptsMax: number): Reuse | null {
  const probe = createProbe();
  const { run } = probe;
  const [node = "", rival = ""] = run.ids;
  const known = new Map<string, Attempt>();
  /** By saved state that has outlasted an attempt: the first request after a restart. */
  const resumed = new Map<string, string | undefined>();
  let previous = "";
  for (const attempt of attemptsOf(probe, [node], attemptsMax)) {
    if (!known.has(attempt.request)) known.set(attempt.request, attempt);
    const saved = JSON.stringify(run.world.savedBy(node));
    if (saved === previous && !resumed.has(saved) && resumed.size < blocksMax) {
      const restarted = createProbe();
      restarted.run.takeAll([...stepsBefore(run, { node, steps: run.steps.length }), { kind: "restart", node }]);
      resumed.set(saved, requestOf(restarted, node));
    }
    previous = saved;
    const repeated = known.get(resumed.get(saved) ?? "");
    if (repeated === undefined) continue;
    const steps = stepsBefore(run, repeated);
    return { rivals: [node, rival], opening: [...steps, ...steps.map((step) => ({ ...step, node: rival }))] };
  }
  return null;
}

/** Lets the nodes ask in turn, until one of them does not. */
function* attemptsOf(probe: Probe, nodes: readonly string[], attemptsMax: number): Generator<Attempt> {
  const { run } = probe;
  for (let attempts = 0; attempts < attemptsMax; attempts += 1) {
    for (const node of nodes) {
      const steps = run.steps.length;
      const request = attempts < fewAttempts || run.allows("timer", node) ? requestOf(probe, node) : undefined;
      if (request === undefined) return;
      yield { node, steps, request };
    }
  }
}

function requestOf({ adversary }: Probe, node: string): string | undefined {
  const body = adversary.ask(node);
  return body && JSON.stringify(Object.values(body).filter((value) => value !== node));
}

/** A node's earlier steps, with one step for each row of timeouts. Its clients propose new values. */
function stepsBefore(run: FreeRun, { node, steps }: Omit<Attempt, "request">): readonly Step[] {
  const own: Step[] = [];
  for (const step of run.steps.slice(0, steps)) {
    if (!("node" in step) || step.node !== node) continue;
    const last = own.at(-1);
    if (step.kind !== "timeouts") own.push(proposal(node));
    else if (last?.kind === "timeouts") own.splice(-1, 1, { ...step, times: last.times + step.times });
    else own.push(step);
  }
  return [...own, { kind: "mute", node }];
}
