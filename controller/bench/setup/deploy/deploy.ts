/** Updates the program and the settings of boards, one board after the other, while the others keep serving. */

import { setTimeout as pause } from "node:timers/promises";
import { rackCommand } from "../../../base/advice.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { patient, slowAdvice } from "../../../base/patience.ts";
import { leaderOf, removedBoards } from "../../cluster/agreement.ts";
import type { ClusterObserver } from "../../cluster/observer.ts";
import { askMetadata } from "../../cluster/redundancy.ts";
import { whyBehind, whyNoLeader } from "../members/absence.ts";
import { Progress } from "../members/progress.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import type { BoardProgram } from "./board-program.ts";
import { effectsOfRestart, hasCaughtUp, inOrder, isLeader, successorOf, whyNotWithout } from "./order.ts";
import type { Program } from "./program.ts";

/** What is needed to update boards. */
export type DeployParts = {
  /** `null`: only the settings change. */
  readonly program: Program | null;
  /** Whether a board may restart although the others are no majority. */
  readonly mayPause?: boolean;
  readonly cluster: Pick<ClusterObserver, "statuses" | "carryOut" | "query">;
  /** By board. */
  readonly programs: ReadonlyMap<
    string,
    Pick<BoardProgram, "sha256" | "otherSettings" | "copy" | "change" | "restore">
  >;
  /** Node for the boards whose own is too old for the program. */
  readonly archives?: ReadonlyMap<string, NodeArchive>;
  /** How long a restarted board may go without progress before it follows the leader. */
  readonly followMsMax: number;
  /** Receives a sentence for each step. */
  readonly log: (sentence: string) => void;
  readonly isInterrupted: () => boolean;
};

/** What the health checks around a restart need. */
export type RestartParts = Omit<DeployParts, "program" | "programs" | "archives">;

/** The result for one board. `undone`: it runs its previous program again. `left`: nothing was changed. */
export type BoardOutcome = {
  readonly board: string;
  readonly outcome: "updated" | "already" | "undone" | "unknown" | "left";
  /** Why it was not updated; empty if it was, or if its turn did not come. */
  readonly detail: string;
};

type Outcome = Omit<BoardOutcome, "board">;

const pollEveryMs = 200;
/** How long the other boards may take to agree on a leader before a board is restarted. */
const agreementMsMax = 20_000;

/** Updates boards, the leader last, and stops at the first that fails. */
export async function deploy(boards: readonly string[], parts: DeployParts): Promise<readonly BoardOutcome[]> {
  const outcomes = new Map<string, Outcome>();
  while (outcomes.size < boards.length) {
    const remaining = boards.filter((board) => !outcomes.has(board));
    const [board = ""] = inOrder(remaining, await parts.cluster.statuses());
    const outcome = await updateBoard(board, parts);
    outcomes.set(board, outcome);
    if (outcome.outcome !== "updated" && outcome.outcome !== "already") break;
  }
  return boards.map((board) => ({ board, ...(outcomes.get(board) ?? { outcome: "left", detail: "" }) }));
}

/**
 * Restarts all boards at the same time, with the bench's replication. One after the other would not work, since a board
 * cannot follow a leader of the other kind. If one of them does not follow afterwards, all get their settings back.
 */
export async function switchReplication(parts: DeployParts): Promise<readonly BoardOutcome[]> {
  const boards = [...parts.programs];
  const forAll = (outcome: Outcome) => boards.map(([board]) => ({ board, ...outcome }));
  try {
    if (parts.isInterrupted()) throw new BenchFailure("Stopped, as you asked.");
    for (const [, onBoard] of boards) await onBoard.copy(parts.program);
  } catch (error) {
    return forAll({ outcome: "left", detail: `The replication was not changed. ${reasonOf(error)}` });
  }
  parts.log("restarting all boards with the other replication");
  const changes = await Promise.allSettled(boards.map(([, onBoard]) => onBoard.change()));
  try {
    for (const change of changes) if (change.status === "rejected") throw change.reason;
    for (const [board] of boards) await awaitFollowing(board, parts);
    return forAll({ outcome: "updated", detail: "" });
  } catch (error) {
    const failure = reasonOf(error);
    parts.log(`restoring the previous replication (${failure})`);
    return await Promise.all(
      boards.map(async ([board, onBoard]) => ({ board, ...(await restore(board, onBoard, failure, parts)) })),
    );
  }
}

async function updateBoard(board: string, parts: DeployParts): Promise<Outcome> {
  const { program, log } = parts;
  const what = program?.version ?? "new settings";
  const onBoard = parts.programs.get(board);
  if (onBoard === undefined) throw new Error(`${board} has no address`);
  let epoch: number | null;
  try {
    if (parts.isInterrupted()) throw new BenchFailure("Stopped, as you asked.");
    const runsIt = program === null || (await onBoard.sha256()) === program.sha256;
    if (runsIt && (await onBoard.otherSettings()).length === 0) return { outcome: "already", detail: "" };
    await copyTo(board, onBoard, parts);
    epoch = await awaitTurn(board, parts);
  } catch (error) {
    return { outcome: "left", detail: reasonOf(error) };
  }
  try {
    log(`${board}: restarting with ${what}`);
    await onBoard.change();
    await awaitReturn(board, epoch, parts);
    return { outcome: "updated", detail: "" };
  } catch (error) {
    const failure = reasonOf(error);
    log(`${board}: restoring the previous ${program === null ? "settings" : "program"} (${failure})`);
    return await restore(board, onBoard, failure, parts);
  }
}

/** Copies all that a board gets. It keeps running. @throws {BenchFailure} */
export async function copyTo(
  board: string,
  onBoard: Pick<BoardProgram, "copy">,
  { program, archives, log }: Pick<DeployParts, "program" | "archives" | "log">,
): Promise<void> {
  const node = archives?.get(board) ?? null;
  log(`${board}: copying ${program?.version ?? "new settings"}${node === null ? "" : ` and Node ${node.version}`}`);
  await onBoard.copy(program, node);
}

async function restore(
  board: string,
  onBoard: Pick<BoardProgram, "restore">,
  failure: string,
  parts: DeployParts,
): Promise<Outcome> {
  try {
    await onBoard.restore();
    await awaitFollowing(board, parts);
    return { outcome: "undone", detail: failure };
  } catch (error) {
    const advice =
      parts.program === null
        ? "Its previous settings are in /etc/adrift/board.previous.yaml."
        : "Its previous program is in /opt/adrift/board.previous.mjs and lua.previous.mjs.";
    return { outcome: "unknown", detail: `${failure} It could not be restored: ${reasonOf(error)} ${advice}` };
  }
}

/** Waits until the cluster can do without a board. Returns the epoch for `awaitReturn`. @throws {BenchFailure} with the obstacle */
export async function awaitTurn(board: string, parts: RestartParts): Promise<number | null> {
  if (parts.mayPause !== true) await awaitOthers(board, parts);
  return await awaitReplicas(board, parts);
}

/** Waits until a restarted board takes part again. @throws {BenchFailure} if it does not follow a leader in time */
export async function awaitReturn(board: string, epoch: number | null, parts: RestartParts): Promise<void> {
  await awaitFollowing(board, parts);
  if (epoch !== null) await awaitRegistration(board, epoch, parts);
}

/** Waits until the other boards have a leader and a majority that has caught up, without this one. A leader hands over first. */
async function awaitOthers(board: string, { cluster, log }: RestartParts): Promise<void> {
  let asked: string | null = null;
  let commitIndex: number | null = null;
  await awaitNoObstacle(patient(agreementMsMax), log, async (progress) => {
    const statuses = await cluster.statuses();
    commitIndex ??= leaderOf(statuses)?.commitIndex ?? null;
    for (const other of statuses.keys()) progress.lags(other, statuses, commitIndex);
    const obstacle =
      leaderOf(statuses) === null ? whyNoLeader(statuses) : whyNotWithout(board, statuses, commitIndex ?? 0);
    if (obstacle !== null) return `${progress.waiting(obstacle)} ${statusAdvice()}`;
    const successor = isLeader(board, statuses) ? successorOf(board, statuses) : null;
    if (successor === null) return null;
    if (successor !== asked) log(`${board}: hands over to ${successor}`);
    asked = successor;
    const failure = await cluster.carryOut({ kind: "transferLeadership", board: successor });
    return `${progress.waiting(failure ?? `${board} does not hand over to ${successor}.`)} ${statusAdvice()}`;
  });
}

/** Waits for the replicas that must stand in for this board's. Returns its epoch in the event log; `null` if it has no part there. */
async function awaitReplicas(board: string, parts: RestartParts): Promise<number | null> {
  const { cluster, log, followMsMax, isInterrupted } = parts;
  let epoch: number | null = null;
  let hasWaited = false;
  await awaitNoObstacle(patient(followMsMax), log, async () => {
    const [statuses, topics] = await Promise.all([cluster.statuses(), askMetadata(cluster)]);
    const effects = effectsOfRestart(board, statuses, topics);
    const own = typeof topics === "string" ? undefined : topics.boardNamed(board);
    epoch = own?.isFenced === false ? own.epoch : null;
    if (effects.pause !== null) log(`${board}: ${effects.pause}`);
    if (effects.obstacle === null) return null;
    if (isInterrupted()) throw new BenchFailure("Stopped, as you asked.");
    if (!hasWaited) log(`waiting: ${effects.obstacle}`);
    hasWaited = true;
    return `${effects.obstacle} Repeat the command later.`;
  });
  // A board may have failed meanwhile.
  if (hasWaited && parts.mayPause !== true) await awaitOthers(board, parts);
  return epoch;
}

/** Until a restarted board registers, the metadata shows its former replicas. It never does if it has lost the event log's port. */
async function awaitRegistration(board: string, formerEpoch: number, { cluster, log }: RestartParts): Promise<void> {
  await awaitNoObstacle(patient(agreementMsMax), log, async (progress) => {
    const topics = await askMetadata(cluster);
    if (typeof topics === "string") return progress.waiting(topics);
    if (topics.boardNamed(board)?.epoch !== formerEpoch) return null;
    progress.waiting(`${board} must still return to the event log.`);
    return `${board}: has not returned to the event log`;
  }).catch((error: unknown) => log(reasonOf(error)));
}

/** Waits until a restarted board follows the leader, and has applied what was committed when it began to. @throws {BenchFailure} */
export async function awaitFollowing(
  board: string,
  {
    cluster,
    log,
    followMsMax,
  }: Pick<RestartParts, "log" | "followMsMax"> & { readonly cluster: Pick<ClusterObserver, "statuses"> },
): Promise<void> {
  let commitIndex: number | null = null;
  await awaitNoObstacle(patient(followMsMax), log, async (progress) => {
    const statuses = await cluster.statuses();
    const leader = leaderOf(statuses);
    // The removal may have been unknown before the restart, if no board answered then.
    if (leader !== null && removedBoards(leader).includes(board)) return null;
    commitIndex ??= leader?.commitIndex ?? null;
    if (commitIndex !== null && hasCaughtUp(board, statuses, commitIndex)) return null;
    progress.lags(board, statuses, commitIndex);
    const reason = progress.waiting(whyBehind(board, statuses, commitIndex ?? 0));
    const failure = `${board} did not follow a leader within ${patient(followMsMax) / 1_000} s.`;
    return `${failure} ${reason} See "journalctl -u adrift" there. ${slowAdvice()}`;
  });
}

/** Repeats a check until it finds no obstacle. @throws {BenchFailure} with the last obstacle, after `msMax` without progress */
async function awaitNoObstacle(
  msMax: number,
  log: RestartParts["log"],
  findObstacle: (progress: Progress) => Promise<string | null>,
): Promise<void> {
  const progress = new Progress(log);
  for (let obstacle = await findObstacle(progress); obstacle !== null; obstacle = await findObstacle(progress)) {
    if (progress.stalledMs >= msMax) throw new BenchFailure(obstacle);
    await pause(pollEveryMs);
  }
}

function statusAdvice(): string {
  return `Check the boards with "${rackCommand("status")}".`;
}

/** The message of an expected failure. Rethrows any other error. */
export function reasonOf(error: unknown): string {
  if (error instanceof BenchFailure) return error.message;
  throw error;
}
