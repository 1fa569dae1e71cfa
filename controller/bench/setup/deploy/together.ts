/** Updates boards whose release cannot share a cluster with the new program: all stop before any starts. */

import { ConnectError } from "../../../../device/mqtt/client.ts";
import { benchCommand } from "../../../base/advice.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { patient } from "../../../base/patience.ts";
import type { ClusterObserver } from "../../cluster/observer.ts";
import { retry } from "../../cutters/deadline.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import type { BoardProgram } from "./board-program.ts";
import { awaitFollowing, type BoardOutcome, copyTo, type RestartParts, reasonOf } from "./deploy.ts";
import type { Program } from "./program.ts";

/** What is needed to update boards together. */
export type TogetherParts = Pick<RestartParts, "followMsMax" | "log" | "isInterrupted"> & {
  readonly program: Program;
  /** The boards that change. */
  readonly programs: ReadonlyMap<string, Pick<BoardProgram, "copy" | "hold" | "change" | "restore">>;
  readonly archives: ReadonlyMap<string, NodeArchive>;
  /** The boards that an earlier attempt has stopped. Others may already run the new program, so these never go back. */
  readonly held: readonly string[];
  /** Called after the restart, since the brokers may run on the boards. @throws {ConnectError} */
  readonly connect: () => Promise<Pick<ClusterObserver, "statuses" | "giveTimeToAll" | "close">>;
};

/**
 * Copies the program to all boards, stops all, and then starts all. Until the first one starts, a failure leaves the old release
 * running. Afterwards there is no way back, since the old release may misread what the new one has written.
 */
export async function updateTogether(parts: TogetherParts): Promise<readonly BoardOutcome[]> {
  const { program, programs, held, log } = parts;
  const boards = [...programs.keys()];
  for (const [board, onBoard] of programs) {
    const failure = await failureOf(async () => {
      if (!parts.isInterrupted()) await copyTo(board, onBoard, parts);
      if (parts.isInterrupted()) throw new BenchFailure("Stopped, as you asked.");
    });
    if (failure === null) continue;
    const detailOf = (each: string): string => (each === board ? failure : "");
    return boards.map((each) =>
      held.includes(each) ? stillHeld(each, detailOf(each)) : { board: each, outcome: "left", detail: detailOf(each) },
    );
  }

  log(`stopping ${boards.join(", ")}`);
  const unstopped = await failuresOf(programs, (onBoard) => onBoard.hold());
  if (unstopped.size > 0) return await resumeOldRelease(unstopped, parts);

  log(`starting ${boards.join(", ")} with ${program.version}`);
  const unstarted = await failuresOf(programs, (onBoard) => onBoard.change());
  const started = boards.filter((board) => !unstarted.has(board));
  const behind = await findBehind(started, parts);
  return boards.map((board) => {
    const [startFailure, followFailure] = [unstarted.get(board), behind.get(board)];
    if (startFailure !== undefined) return stillHeld(board, startFailure);
    if (followFailure === undefined) return { board, outcome: "updated", detail: "" };
    return { board, outcome: "unknown", detail: `It has the new program, and keeps it. ${followFailure}` };
  });
}

/** Starts the old release again, after some boards could not be stopped. */
async function resumeOldRelease(
  unstopped: ReadonlyMap<string, string>,
  { programs, held, log }: TogetherParts,
): Promise<readonly BoardOutcome[]> {
  log(`restoring the previous program (${[...unstopped.keys()].join(", ")} could not be stopped)`);
  const resuming = new Map([...programs].filter(([board]) => !held.includes(board)));
  const unrestored = await failuresOf(resuming, (onBoard) => onBoard.restore());
  return Array.from(programs.keys(), (board) => {
    const detail = unstopped.get(board) ?? unrestored.get(board) ?? "";
    return held.includes(board) || unrestored.has(board)
      ? stillHeld(board, detail)
      : { board, outcome: "undone", detail };
  });
}

/** The boards that do not follow a leader in time, with the reasons. */
async function findBehind(boards: readonly string[], parts: TogetherParts): Promise<ReadonlyMap<string, string>> {
  try {
    const cluster = await retry(parts.connect, patient(parts.followMsMax));
    try {
      const waits = new Map(boards.map((board) => [board, board]));
      return await failuresOf(waits, (board) => awaitFollowing(board, { ...parts, cluster }));
    } finally {
      await cluster.giveTimeToAll();
      await cluster.close();
    }
  } catch (error) {
    if (!(error instanceof ConnectError)) throw error;
    return new Map(boards.map((board) => [board, `${error.message} See "journalctl -u adrift" there.`]));
  }
}

function stillHeld(board: string, failure: string): BoardOutcome {
  const advice = `It may stay stopped until you run "${benchCommand("deploy")}" again.`;
  return { board, outcome: "unknown", detail: `${failure} ${advice}`.trim() };
}

/** Runs a step for all boards at once. Returns the reason for each that fails. */
async function failuresOf<Each>(
  boards: ReadonlyMap<string, Each>,
  step: (each: Each) => Promise<void>,
): Promise<ReadonlyMap<string, string>> {
  const failures = new Map<string, string>();
  await Promise.all(
    Array.from(boards, ([board, each]) => step(each).catch((error: unknown) => failures.set(board, reasonOf(error)))),
  );
  return failures;
}

function failureOf(step: () => Promise<void>): Promise<string | null> {
  return step().then(() => null, reasonOf);
}
