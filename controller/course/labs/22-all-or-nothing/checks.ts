/** Checks of a transfer that happens on all shards or on none: each fault at each point, then random runs. */

import { count } from "../../../base/words.ts";
import { type Check, type Failure, firstFailure } from "../../check.ts";
import { neededOf } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import { withRandomRuns } from "../../search/random-runs.ts";
import type { Scenario, Setup } from "../../search/scenario.ts";
import { coordinatorId, transferRules, transferRunRules } from "./transfer-nodes.ts";
import { type TransferPlan as Plan, playTransfer, type TransferStep as Step } from "./transfer-run.ts";

type Ids = readonly string[];
/** What can go wrong with a node, as steps. A fault that its steps do not repair lasts until the end of the plan. */
type Faults = (node: string, others: Ids, wait: Step) => readonly (readonly Step[])[];

const upTo = (length: number) => Array.from({ length }, (_, at) => at);
const idsOf = (shards: number) => boardsOf(shards + 1);
const without = (ids: Ids, node: string) => ids.filter((id) => id !== node);
const next = (times: number) => upTo(times).map((): Step => ({ kind: "next" }));
const waitOf = (days: number): Step => ({ kind: "wait", days });
const ticks = (count: number): Step => ({ kind: "ticks", count });
const restart = (node: string) => (["crash", "start"] as const).map((kind): Step => ({ kind, node }));

const network: Faults = (node, others, wait) => {
  const [peer = node, ...rest] = others;
  const cut: Step = { kind: "cut", node, others };
  const slow = (node: string, others: Ids): Step => ({ kind: "slow", node, others });
  const repair: Step[] = [{ kind: "heal" }, { kind: "release", node }];
  return [
    [{ kind: "lose" }],
    [{ kind: "timer" }],
    [{ kind: "repeat" }, ...repair],
    [{ kind: "repeat" }],
    [{ kind: "delay" }],
    [cut, wait],
    [{ ...cut, others: [peer] }, wait],
    [{ kind: "repeat" }, ...repair, { kind: "lose" }],
    ...[ticks(1), ticks(3), wait].map((time) => [slow(node, [peer]), time, ...repair]),
    [slow(node, others), slow(peer, rest), wait, ...repair],
  ];
};

const crashes: Faults = (node, others, wait) => {
  const [peer = node] = others;
  const at = (kind: "crash" | "stop" | "start"): Step => ({ kind, node });
  const slow: Step = { kind: "slow", node, others };
  return [
    [at("crash"), wait, at("start")],
    restart(node),
    [at("stop"), at("start")],
    [...restart(node), ...restart(node)],
    [{ kind: "lose" }, ...next(1), at("stop"), at("start")],
    [at("crash"), { kind: "cut", node, others }, at("start"), wait],
    [slow, wait, at("stop"), at("start"), { kind: "heal" }],
    // The peer gives up on this node, forgets that, and then receives all votes.
    [{ kind: "repeat" }, slow, wait, ...restart(peer), { kind: "heal" }, { kind: "release", node: peer }],
  ];
};

/** Without faults: no shard refuses, each one does, and all do. */
export const votesCheck = checkOf(() =>
  [2, 1, 3, 4, 12].map(idsOf).flatMap((ids) => {
    const shards = ids.slice(1);
    return [[], ...shards.map((id) => [id]), shards].map((refusing) => ({ ids, refusing, steps: [] }));
  }),
);
export const networkCheck = faultCheck(network, ["lose", "repeat"], { early: 100, late: 1_000 });
export const crashCheck = faultCheck(crashes, ["lose", "repeat", "restart"], { early: 300, late: 2_500 });

/** Outlasts a node that counts its tries or its ticks, before and after the decision. */
export const patienceCheck = checkOf(() => {
  const cuts: Faults = (...given) =>
    [...network(...given), ...crashes(...given)].filter((steps) => steps.some(({ kind }) => kind === "cut"));
  const lonelyShard: Faults = (node, others, wait) => (node === "n2" ? [[{ kind: "cut", node, others }, wait]] : []);
  const restarts: Faults = (node) => [upTo(20).flatMap(() => restart(node))];
  return [...plansOf(restarts, [4, 1], 0), ...plansOf(cuts, [4, 1], 1_100), ...plansOf(lonelyShard, [4], 11_000)];
}, "in a long case");

function faultCheck(planned: Faults, faults: Scenario["faults"], runs: Scenario["runs"]): Check {
  // After five messages, usually one of two shards has the decision. A failure there is the easiest to understand.
  const points = [...new Set([5, ...upTo(12)])];
  const setupOf = (shards: number, refusing: Ids = []): Setup => {
    return { ids: idsOf(shards), stepsMax: 20 * shards, requestsMax: 1, given: refusing };
  };
  return withRandomRuns(
    checkOf(() => [...plansOf(planned, points, 2), ...echoPlans()]),
    {
      runs,
      setups: [
        setupOf(2),
        setupOf(2, ["n3"]),
        setupOf(2),
        setupOf(3),
        setupOf(2),
        setupOf(3, ["n2"]),
        setupOf(1),
        setupOf(4),
      ],
      faults,
      isPrompt: ({ src, dest }) => src === dest,
      opensAt: coordinatorId,
      rulesOf: transferRunRules,
    },
  );
}

/** Each fault of three nodes, after each of these numbers of messages. */
function plansOf(faults: Faults, points: readonly number[], days: number): readonly Plan[] {
  const ids = idsOf(2);
  const all = ids.flatMap((node) => faults(node, without(ids, node), waitOf(days)));
  const distinct = [...new Map(all.map((steps) => [JSON.stringify(steps), steps])).values()];
  return distinct.flatMap((steps) =>
    [[], ["n3"]].flatMap((refusing) => points.map((point) => ({ ids, refusing, steps: [...next(point), ...steps] }))),
  );
}

/** The fewest and the most shards, with a coordinator that receives each message twice. */
function echoPlans(): readonly Plan[] {
  return [1, 12].map(idsOf).flatMap((ids) => {
    const steps = upTo(4 * ids.length).flatMap((): Step[] => [{ kind: "repeat" }, { kind: "release", node: "n1" }]);
    return [[], ids.slice(-1)].map((refusing) => ({ ids, refusing, steps }));
  });
}

function checkOf(createPlans: () => readonly Plan[], found?: string): Check {
  return {
    search(learner) {
      const plans = createPlans();
      const failed = firstFailure(plans, "run", (plan) => smallestFailure(learner, plan));
      if (failed?.failure && found) return { summary: found, failure: { ...failed.failure, found } };
      return failed ?? { summary: `holds in all ${count(plans.length, "run")}`, failure: null };
    },
    repeat: (learner, again) => failureOf(learner, Object(again)),
    playing: { usual: { ids: idsOf(2) }, rulesOf: transferRules },
  };
}

function smallestFailure(learner: Learner, plan: Plan): Failure | null {
  const first = failureOf(learner, plan, false);
  if (first === null) return null;
  const fails = (steps: readonly Step[]) => playTransfer(learner, { ...plan, steps })?.problem === first.problem;
  return failureOf(learner, { ...plan, steps: neededOf(plan.steps, fails) }) ?? first;
}

function failureOf(learner: Learner, plan: Plan, isShown = true): Failure | null {
  const finding = playTransfer(learner, plan, isShown);
  return finding && { ...finding, picture: [], found: "the same case as before", again: plan };
}
