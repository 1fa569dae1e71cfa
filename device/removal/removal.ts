/**
 * Plans the removal of boards and chooses its next step. A board outside Raft gets no metadata and cannot hand its partitions
 * over, so a running board is drained first and leaves Raft last. A dead board cannot be drained: it leaves first, and its
 * replicas are replaced afterwards. Each step follows from the confirmed plan and the present state, so any step can be repeated.
 *
 * A running board leaves only when its replicas have moved. A step is refused if the old or the new voters lack a running
 * majority, or if it would lose the only copy of a partition whose loss the operator has not confirmed.
 *
 * For example, an operator removes pi-4, which is running and has a replica of orders/0. The steps are `drain`, `wait` while that
 * replica moves to another board, `leave`, `wait` until the event log has noticed the removal, and `done`. If the command is
 * interrupted during the move and run again, it finds pi-4 already draining and continues with `wait`.
 */

import { type ClusterState, canGo } from "./can-go.ts";
import type { Copies } from "./event-log-copies.ts";
import { type DrainCall, type Move, movesFrom, movesUnderWay, startDrain } from "./event-log-moves.ts";
import { type RemovalRules, removalRules } from "./rules.ts";

/** A cluster, as its leader reports it. */
export type RemovalState = ClusterState & {
  /** The voters and the learners. */
  readonly members: readonly string[];
  /** The learners that get a vote with the next membership change. */
  readonly joining: readonly string[];
};

/** What the operator confirms. */
export type RemovalPlan = {
  readonly boards: readonly string[];
  /** Those that are down. Only these may leave without being drained. */
  readonly dead: readonly string[];
  /** The partitions whose only copy leaves with them. */
  readonly losses: readonly Copies[];
  /** The partitions that move away from the others. */
  readonly moves: readonly Move[];
  readonly obstacle: RemovalObstacle | null;
};

/** Why a removal cannot go on now. */
export type RemovalObstacle =
  | { readonly kind: "noMajority"; readonly voters: readonly string[]; readonly down: readonly string[] }
  | { readonly kind: "joiningButDown"; readonly boards: readonly string[] }
  | { readonly kind: "blocked"; readonly moves: readonly Move[] }
  | { readonly kind: "unplannedLoss"; readonly partitions: readonly Copies[] };

/** What to do next. `wait` has no moves while the event log has yet to notice that a board has left. */
export type RemovalStep =
  | { readonly kind: "refuse"; readonly obstacle: RemovalObstacle }
  | { readonly kind: "drain"; readonly call: DrainCall }
  | { readonly kind: "wait"; readonly moves: readonly Move[] }
  | { readonly kind: "leave"; readonly boards: readonly string[] }
  | { readonly kind: "done" };

type Confirmed = Pick<RemovalPlan, "boards" | "dead" | "losses">;

/** Plans the removal of these boards. */
export function planRemoval(
  state: RemovalState,
  boards: readonly string[],
  rules: RemovalRules = removalRules,
): RemovalPlan {
  const dead = boards.filter((board) => !state.up.includes(board));
  const plan = { boards, dead, losses: canGo(state, dead, rules).onlyCopies };
  const moves = awaitedMoves(state, plan, dead);
  return { ...plan, moves, obstacle: obstacleOf(state, plan, moves, rules) };
}

/** The next step of a plan that the operator has confirmed. A refusal may end when a board returns. */
export function nextRemovalStep(state: RemovalState, plan: Confirmed, rules: RemovalRules = removalRules): RemovalStep {
  const { topics, up } = state;
  const leaving = plan.boards.filter((board) => state.members.includes(board));
  // A board that still sends heartbeats may only have missed the operator's question.
  const dead = plan.dead.filter((board) => !up.includes(board) && topics.boardNamed(board)?.isFenced !== false);
  const moves = awaitedMoves(state, plan, dead);
  const obstacle = obstacleOf(state, plan, moves, rules);
  if (obstacle !== null) return { kind: "refuse", obstacle };
  if (leaving.length === 0) return lastStep(state, plan);
  const call = startDrain(topics, leaving);
  if (call !== null) return { kind: "drain", call };
  // Partitions stop waiting for a dead board only when it has left.
  const ready = rules.mayLeaveRaft(moves.length) ? leaving : leaving.filter((board) => dead.includes(board));
  const hasMajority = lackOfMajority(state, ready, rules) === null;
  return ready.length > 0 && hasMajority ? { kind: "leave", boards: ready } : { kind: "wait", moves };
}

/** The replicas of dead boards are replaced after these have left. */
function lastStep({ topics, up }: RemovalState, { boards }: Confirmed): RemovalStep {
  const moves = movesUnderWay(topics, up);
  const isServed = topics.boards.some(({ name, isFenced }) => !isFenced && up.includes(name));
  const isUnnoticed = topics.boards.some(({ name, isRemoved }) => boards.includes(name) && !isRemoved);
  return isServed && (isUnnoticed || moves.length > 0) ? { kind: "wait", moves } : { kind: "done" };
}

/** The moves that must complete before the running boards leave. */
function awaitedMoves(state: RemovalState, { boards, losses }: Confirmed, dead: readonly string[]): readonly Move[] {
  const sources = boards.filter((board) => state.members.includes(board) && !dead.includes(board));
  const moves = movesFrom(state.topics, state.up, sources, boards);
  return moves.filter((move) => move.blockedBy === null || !isAmong(losses, move));
}

function obstacleOf(
  state: RemovalState,
  { boards, losses }: Confirmed,
  moves: readonly Move[],
  rules: RemovalRules,
): RemovalObstacle | null {
  const isDown = (board: string): boolean => !state.up.includes(board);
  const lack = lackOfMajority(state, boards, rules);
  if (lack !== null) return lack;
  const stuck = state.joining.filter((board) => isDown(board) && !boards.includes(board));
  if (stuck.length > 0) return { kind: "joiningButDown", boards: stuck };
  const partitions = canGo(state, boards.filter(isDown), rules).onlyCopies.filter((each) => !isAmong(losses, each));
  if (partitions.length > 0) return { kind: "unplannedLoss", partitions };
  const blocked = moves.filter(({ blockedBy }) => blockedBy !== null);
  return blocked.length > 0 ? { kind: "blocked", moves: blocked } : null;
}

/** A joint configuration needs a majority of the old voters, and one of the new (§4.3). */
function lackOfMajority(state: RemovalState, boards: readonly string[], rules: RemovalRules): RemovalObstacle | null {
  const after = [...state.voters, ...state.joining].filter((board) => !boards.includes(board));
  const voters = [state.voters, after].find((each) => !canGo({ ...state, voters: each }, [], rules).hasMajority);
  return voters ? { kind: "noMajority", voters, down: voters.filter((board) => !state.up.includes(board)) } : null;
}

function isAmong(partitions: readonly Copies[], { topic, partition }: Copies | Move): boolean {
  return partitions.some((each) => each.topic === topic && each.partition === partition);
}
