/** Checks of a transfer that happens on all shards or on none: each fault at each point, then random runs. */

import type { Check } from "../../check.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { FreeRun, Step } from "../../search/free-run.ts";
import { type Plan, planCheck, withRandomRuns } from "../../search/random-runs.ts";
import type { Fault, Outage, Scenario, Task } from "../../search/scenario.ts";
import { coordinatorId, transferRules, transferRunRules } from "./transfer-nodes.ts";

type Moves = Plan["moves"];
/** What can go wrong with a node. `peer` and `third` are the other two. */
type Faults = (node: string, peer: string, third: string) => readonly Moves[];

const ids = boardsOf(3);
const upTo = (length: number) => Array.from({ length }, (_, at) => at);
const setupOf = (shards: number, ...refusing: readonly string[]) => {
  return { ids: boardsOf(shards + 1), given: refusing, stepsMax: 20 * shards, requestsMax: 1 };
};

const timer = (run: FreeRun) => run.stepForTimer();
const next = (run: FreeRun) => run.nextStep();
const lose = (run: FreeRun) => run.waiting[0] && run.stepFor("lose", run.waiting[0]);
/** The message that `next` has delivered last arrives again. */
const repeat = (run: FreeRun) => {
  const flight = run.messagesFor("repeat").at(-1);
  return flight && run.stepFor("repeat", flight);
};
const wait: Outage = { kind: "outage", days: 2 };
const cut = (node: string, ...others: readonly string[]) => ({ ...wait, links: others.map((other) => [node, other]) });
const slow: typeof cut = (...nodes) => ({ ...cut(...nodes), isLate: true });
const delay = ({ waiting: [first] }: FreeRun) => first && { ...slow(first.by, first.message.dest), timeouts: 0 };
const release = (node: string): Step => ({ kind: "release", node });
const mute = (node: string): Step => ({ kind: "mute", node });
const restart = (node: string): Step => ({ kind: "restart", node });
/** What the node has just sent is lost with it. */
const crash = (node: string): Moves => [mute(node), restart(node)];

const network: Faults = (node, peer, third) => {
  // These concern the oldest message, so they are the same for each node.
  const once = [[lose], [timer], [next, repeat], [next, wait, repeat], [delay, wait]];
  const allSlow = { ...slow(node), links: [...cut(node, peer, third).links, [peer, third]] };
  const slowdowns = [
    { ...slow(node, peer), timeouts: 1 },
    { ...slow(node, peer), timeouts: 3 },
    slow(node, peer),
    allSlow,
  ];
  return [
    ...(node === coordinatorId ? [...once, [next, repeat, lose]] : []),
    [cut(node, peer, third)],
    [cut(node, peer)],
    ...slowdowns.map((slowdown) => [slowdown, release(node), wait]),
  ];
};

const crashes: Faults = (node, peer, third) => [
  [mute(node), { ...wait, down: node }],
  crash(node),
  [restart(node)],
  [...crash(node), ...crash(node)],
  [lose, next, restart(node)],
  [...crash(node), cut(node, peer, third)],
  [slow(node, peer, third), restart(node), wait],
  // The peer gives up on this node, forgets that, and then receives all votes.
  [next, slow(node, peer, third), ...crash(peer), repeat, release(peer), wait],
];

/** Outlasts a node that counts its tries or its ticks, before and after the decision. */
const patience: Faults = (node, peer, third) => [
  upTo(20).flatMap(() => crash(node)),
  [{ ...cut(node, peer, third), days: 1_100 }],
  [{ ...cut(node, peer), days: 1_100 }],
  [...crash(node), { ...cut(node, peer, third), days: 1_100 }],
  ...(node === "n2" ? [[{ ...cut(node, peer, third), days: 11_000 }]] : []),
];

/** Without faults: no shard refuses, each one does, and all do. */
export const votesCheck = checkOf(taskOf([]), () =>
  [2, 1, 3, 4, 12].flatMap((shards) => {
    const all = boardsOf(shards + 1).slice(1);
    const refusals = [...all.map((id) => setupOf(shards, id)), setupOf(shards, ...all)];
    // A late timer could excuse an abort.
    const usual = { setup: setupOf(shards), moves: [{ ...wait, timeouts: 200 }] };
    return [usual, ...refusals.map((setup) => ({ setup, moves: [wait] }))];
  }),
);
export const networkCheck = faultCheck(network, ["lose", "repeat"], { early: 100, late: 1_000 });
export const crashCheck = faultCheck(crashes, ["lose", "repeat", "restart"], { early: 300, late: 2_500 });
export const patienceCheck = checkOf(taskOf(["lose", "restart"]), () => plansOf(patience, [4, 1]), "in a long case");

function taskOf(faults: readonly Fault[]): Task {
  return {
    faults,
    isPrompt: ({ src, dest }) => src === dest,
    opensAt: coordinatorId,
    rulesOf: (learner, setup, narrate) => transferRunRules(learner, setup, narrate, faults.length > 0),
  };
}

function checkOf(...given: Parameters<typeof planCheck>): Check {
  return { ...planCheck(...given), playing: { usual: { ids }, rulesOf: transferRules } };
}

function faultCheck(planned: Faults, faults: readonly Fault[], runs: Scenario["runs"]): Check {
  // After five messages, usually one of two shards has the decision. A failure there is the easiest to understand.
  const points = [...new Set([5, ...upTo(12)])];
  const [task, two] = [taskOf(faults), setupOf(2)];
  const setups = [two, setupOf(2, "n3"), two, setupOf(3), two, setupOf(3, "n2"), setupOf(1), setupOf(4)] as const;
  return withRandomRuns(
    checkOf(task, () => [...plansOf(planned, points), ...echoPlans()]),
    { ...task, runs, setups },
  );
}

/** Each fault of three nodes, after each of these numbers of messages. */
function plansOf(faults: Faults, points: readonly number[]): readonly Plan[] {
  return points.flatMap((point) => {
    const all = ids.flatMap((node) => {
      const [peer = "", third = ""] = ids.filter((id) => id !== node);
      return faults(node, peer, third);
    });
    // Late messages and forgotten timers must not harm a transfer that has ended.
    const whole = all.map((moves): Moves => [...upTo(point).map(() => next), ...moves, { kind: "release" }, wait]);
    return whole.flatMap((moves) => [setupOf(2), setupOf(2, "n3")].map((setup) => ({ setup, moves })));
  });
}

/** The fewest and the most shards, which receive each message twice, as does the coordinator. */
function echoPlans(): readonly Plan[] {
  return [1, 12].flatMap((shards) => {
    const moves = upTo(4 * shards + 4).flatMap(() => [next, repeat]);
    return [setupOf(shards), setupOf(shards, `n${shards + 1}`)].map((setup) => ({ setup, moves }));
  });
}
