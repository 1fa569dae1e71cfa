/** The steps of a stage that wait for the nodes: for a leader, for answers, and for equal logs. */

import type { Body } from "../../../device/node/message.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import { listed, seconds } from "../../base/words.ts";
import { answerText, commandText } from "../../check/raft/commands.ts";
import { rules } from "../../check/raft/rules.ts";
import type { RaftProperty, RaftViolation } from "../../check/raft/violation.ts";
import type { Call } from "../../check/workloads/calls.ts";
import type { ClusterView } from "./cluster-view.ts";
import type { StageNetwork } from "./network.ts";

/** Steps that take time. Each yields the time until which it sleeps, and is woken earlier by any report or answer. */
export type Waiting<Result = void> = Generator<number, Result, void>;

/** A request whose `call` is set when it is answered or given up. */
export type Asked = { call: Call | null };

/** What the steps act on. */
export type StageContext = {
  readonly world: NodeWorld;
  readonly network: StageNetwork;
  readonly view: ClusterView;
  /** How many election timeouts later than usual progress is due. Never falls. */
  extraTimeouts: number;
  /** Lets a new client send a request, and wait at least `patienceUs` for the answer. */
  ask(node: string, type: "write" | "read", patienceUs: number): Asked;
};

/** Thrown if the nodes make no progress although nothing keeps them from it, or if it costs too much. */
export class Stall extends Error {
  readonly violation: RaftViolation;

  constructor(violation: RaftViolation) {
    super(violation.problem);
    this.violation = violation;
  }
}

/** A node may lead without a report, so this claims no more than the reports show. */
const noLeader = "none of them reported that it leads";
/** Progress is due within this many election timeouts, and at least this time. Split votes can cost several. */
const patience = { timeouts: 40, usMin: 20_000_000 };
/** How many election timeouts the stage waits for progress that a fault may prevent. */
const hopeTimeouts = 4;
/** For how many election timeouts a leader must stay. */
const calmTimeouts = 3;
/** Catching up may take this many times longer: a follower may get only one entry with each heartbeat. */
const catchUpFactor = 3;
/** How many leaders in a row may lose their role before the others have caught up. */
const lostLeadersMax = 10;
/** The measured timeout may be the longest that a node draws, and a distraction must recur within the shortest. */
const distractionsPerTimeout = 4;

/** Waits until a condition holds, or for the time that `limitUs` returns. Returns whether it holds. */
export function* until(world: NodeWorld, holds: () => boolean, limitUs: () => number): Waiting<boolean> {
  const sinceUs = world.nowUs;
  while (!holds() && world.nowUs < sinceUs + limitUs()) yield sinceUs + limitUs();
  return holds();
}

/** Carries out steps, but abandons them once a condition holds. */
export function* unless(holds: () => boolean, steps: Waiting): Waiting {
  for (const untilUs of steps) {
    yield untilUs;
    if (holds()) return;
  }
}

/** Lets time pass. */
export function* pause(world: NodeWorld, us: number): Waiting {
  yield* until(
    world,
    () => false,
    () => Math.round(us),
  );
}

/** Waits for a leader of the majority. Returns `undefined` if a fault prevents one. @throws {Stall} */
export function* elect(scene: StageContext): Waiting<string | undefined> {
  const { world, network, view } = scene;
  const nodes = network.majority();
  if (nodes.length === 0) return undefined;
  view.quietSinceUs = network.isDisturbed ? null : world.nowUs;
  const hasLeader = () => view.leaderOf(nodes) !== undefined;
  const isElected = yield* until(world, hasLeader, () => limitUsOf(scene));
  view.quietSinceUs = null;
  if (isElected || network.isDisturbed) return view.leaderOf(nodes);
  const deposed = nodes.filter((node) => view.of(node).isDeposed);
  if (deposed.length === 0) throw failedElection(scene, nodes);
  const what = `${noLeader}. ${listed(deposed)} stepped down as leader, and reported no election after that`;
  throw stall(scene, "a leader is elected", what, rules.timer, { stuck: deposed });
}

/** A follower that waits for a candidate is healthy, so it counts as stuck only if there is none. */
function failedElection(scene: StageContext, nodes: readonly string[]): Stall {
  const { view } = scene;
  const candidates = nodes.filter((node) => view.of(node).role === "candidate");
  const all = scene.network.nodes;
  const winner = candidates.find((node) => 2 * view.votersOf(node, all).length > all.length);
  if (winner === undefined)
    return stall(scene, "a leader is elected", noLeader, rules.elect, {
      stuck: candidates.length > 0 ? candidates : nodes,
    });
  const what = `${noLeader}, although a majority voted for ${winner}`;
  return stall(scene, "a leader is elected", what, rules.win, { stuck: [winner] });
}

/** Waits for a leader, while `distract` keeps sending what must not restart an election timer. @throws {Stall} */
export function* electDespite(scene: StageContext, distraction: string, distract: () => void): Waiting {
  const { world, network, view } = scene;
  const nodes = network.majority();
  if (nodes.length === 0 || network.isDisturbed) return;
  const sinceUs = world.nowUs;
  view.quietSinceUs = sinceUs;
  while (view.leaderOf(nodes) === undefined && world.nowUs < sinceUs + limitUsOf(scene)) {
    distract();
    yield* pause(world, view.timeoutUs / distractionsPerTimeout);
  }
  view.quietSinceUs = null;
  if (view.leaderOf(nodes) !== undefined) return;
  const what = `${noLeader} while ${distraction} kept arriving`;
  throw stall(scene, "a leader is elected", what, rules.keepTimer);
}

/** Waits until the majority has followed one leader for a while. @throws {Stall} */
export function* calm(scene: StageContext): Waiting {
  const { world, network, view } = scene;
  const sinceUs = world.nowUs;
  while ((yield* elect(scene)) !== undefined && !network.isDisturbed) {
    const calmUs = view.calmSinceUs(network.majority());
    const dueUs = sinceUs + limitUsOf(scene);
    const enoughUs = calmUs === null ? Infinity : Math.max(calmUs, sinceUs) + calmTimeouts * view.timeoutUs;
    if (world.nowUs >= enoughUs) return;
    // Of two nodes, one follows each new leader at once, however soon that is deposed.
    if (world.nowUs >= dueUs && (calmUs === null || calmUs > dueUs)) {
      const what = `they never reported following one leader for ${seconds(calmTimeouts * view.timeoutUs)}`;
      // A leader of an old term is the one that does not follow.
      const nodes = network.majority();
      const term = Math.max(...nodes.map((node) => view.of(node).term));
      const stale = nodes.filter((node) => view.of(node).role === "leader" && view.of(node).term < term);
      throw stall(scene, "a leader stays", what, rules.stay, { stuck: stale.length > 0 ? stale : nodes });
    }
    yield calmUs === null ? dueUs : enoughUs;
  }
}

/** Asks the majority's leader until it succeeds. Returns that leader, or `undefined` if a fault prevents it. @throws {Stall} */
export function* succeed(scene: StageContext, type: "write" | "read"): Waiting<string | undefined> {
  const { world, network, view } = scene;
  const sinceUs = world.nowUs;
  for (let leader = yield* elect(scene); leader !== undefined; leader = yield* elect(scene)) {
    // Each client waits longer, since a first election that begins at once does not show how slow the nodes are.
    const asked = scene.ask(leader, type, Math.min(world.nowUs - sinceUs, Math.round(limitUsOf(scene) / 4)));
    while (asked.call === null) yield Infinity;
    if (asked.call.outcome === "ok") return leader;
    if (network.isDisturbed) break;
    if (world.nowUs - sinceUs >= limitUsOf(scene)) {
      const last = `${leader} was sent "${requestText(asked.call.request)}", and gave ${answerText(asked.call)}`;
      const rule = `${rules.replicate} ${rules.answer}`;
      throw stall(scene, "clients are answered", `no ${type} succeeded. At last, ${last}`, rule, { stuck: [leader] });
    }
    yield* pause(world, view.timeoutUs);
  }
  return undefined;
}

/** Writes a value, and waits until all nodes of the majority have committed it. @throws {Stall} */
export function* agree(scene: StageContext): Waiting {
  const { world, network, view } = scene;
  const nodes = network.majority();
  const sinceUs = world.nowUs;
  const leftUs = () => sinceUs + catchUpFactor * limitUsOf(scene) - world.nowUs;
  let lostLeaders = 0;
  for (let leader = yield* succeed(scene, "write"); leader !== undefined; leader = yield* succeed(scene, "write")) {
    if (network.isDisturbed) return;
    const own = view.of(leader);
    const { term } = own;
    // The report of the commit may follow the answer.
    const behind = () => nodes.filter((node) => view.of(node).commitIndex < Math.max(1, own.commitIndex));
    const isOver = () => behind().length === 0 || own.term !== term || own.role !== "leader";
    const limitUs = leftUs();
    yield* until(world, isOver, () => limitUs);
    if (behind().length === 0) return;
    if (isOver()) lostLeaders += 1;
    if (lostLeaders >= lostLeadersMax && world.nowUs - sinceUs >= patience.usMin) {
      const what = `${lostLeaders} leaders lost their role before the others had committed their write`;
      throw stall(scene, "a leader stays", what, rules.stay, { waitedUs: world.nowUs - sinceUs });
    }
    // A new leader commits old entries only with one of its own, so the loop writes again.
    if (leftUs() > 0) continue;
    const indexes = nodes.map((node) => `${view.of(node).commitIndex} on ${node}`);
    const lack =
      view.service === null
        ? "did not report an acknowledged write as committed. The reported commit index is"
        : "did not apply an acknowledged write. The last applied entry is";
    const what = `${listed(behind())} ${lack} ${listed(indexes)}`;
    throw stall(scene, "all nodes catch up", what, rules.replicate, {
      waitedUs: world.nowUs - sinceUs,
      stuck: behind(),
    });
  }
}

/** A request in words. */
export function requestText(body: Body): string {
  return commandText({ body });
}

/** How long a step waits for progress. */
export function limitUsOf({ network, view: { timeoutUs }, extraTimeouts }: StageContext): number {
  if (network.isDisturbed) return hopeTimeouts * timeoutUs;
  return Math.max(patience.usMin, (patience.timeouts + extraTimeouts) * timeoutUs);
}

/** The failure of a majority that has not made progress. By default, all its nodes count as stuck. */
export function stall(
  scene: StageContext,
  property: RaftProperty,
  what: string,
  rule: string,
  { waitedUs = limitUsOf(scene), stuck }: { readonly waitedUs?: number; readonly stuck?: readonly string[] } = {},
): Stall {
  const { world, network, view } = scene;
  const nodes = network.majority();
  const common = { atUs: world.nowUs, reports: [] };
  const silent = nodes.filter((node) => !view.of(node).hasReported);
  const time = seconds(waitedUs);
  if (silent.length > 0) {
    const problem = `${listed(silent)} reported no role within ${time}.`;
    return new Stall({
      ...common,
      property: "every node reports",
      nodes: silent,
      stuck: silent,
      problem,
      rule: rules.report,
    });
  }
  const states = listed(nodes.map((node) => view.textOf(node)));
  const problem = `${listed(nodes)} could reach each other for ${time}, but ${what}. By their reports, ${states}.`;
  return new Stall({ ...common, property, nodes, stuck: stuck ?? nodes, problem, rule });
}
