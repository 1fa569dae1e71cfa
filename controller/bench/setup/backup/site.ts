/** The boards that get a new cluster, wherever their data folders are. */

import type { BoardStatuses } from "../../cluster/agreement.ts";

/** The boards of `adrift up`, of a rack, or those that are started by hand. */
export type Site = {
  readonly cluster: string;
  /** The boards that get the data. */
  readonly founders: readonly BoardFolder[];
  /** Folders whose data is only set aside: those of boards that the bench no longer has. */
  readonly former: readonly BoardFolder[];
  /** The cluster's other boards, whose folders are out of reach. */
  readonly absent: readonly string[];
  /** Whether `stop` ends running boards. Elsewhere it fails unless the operator has stopped them. */
  readonly stopsBoards?: true;
  /** The boards that run now. Empty if no broker answers. */
  statuses(): Promise<BoardStatuses>;
  /** The boards and standalone brokers that answer with other keys now. Omitted if no board is absent. */
  otherKeys?(): Promise<readonly string[]>;
  /** Called when all new data is in place, before any board can start. May be called more than once. */
  onInstalled?(): Promise<void>;
  close(): Promise<void>;
};

/** A board's data folder. Paths are relative to it, with `/`. Each change is durable when it resolves. */
export interface BoardFolder {
  readonly board: string;
  /** Where it is, for messages. */
  readonly place: string;
  /** Returns the newest format that the board's program reads, and fails below `label`. Absent where the user chooses the program. */
  requireFormat?(label: number): Promise<void>;
  /** Keeps the board from using the folder, until `start`. */
  stop(): Promise<void>;
  start(): Promise<void>;
  /** The names in a folder; none if it does not exist. */
  list(path: string): Promise<readonly string[]>;
  /**
   * Returns a folder on this machine that has these subfolders, as far as they exist. It is valid until the next call, and
   * exact only if the board is stopped.
   */
  fetch(paths: readonly string[]): Promise<string>;
  /** Creates a subfolder with what `fill` writes to a folder on this machine. */
  create(path: string, fill: (folder: string) => Promise<void>): Promise<void>;
  /** Renames atomically, and creates the target's parents. */
  move(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
}

/** All folders of a site. */
export function foldersOf({ founders, former }: Site): readonly BoardFolder[] {
  return [...founders, ...former];
}

/** Stops these boards for the time of `work`. Starts them again even if that fails: a board with an unfinished restore waits. */
export async function whileStopped<Result>(
  folders: readonly BoardFolder[],
  work: () => Promise<Result>,
): Promise<Result> {
  const start = () => folders.map((folder) => folder.start());
  const stopped = await Promise.allSettled(folders.map((folder) => folder.stop()));
  const failure = stopped.find((each) => each.status === "rejected");
  const result = await (failure ? Promise.reject(failure.reason) : work()).catch(async (error: unknown) => {
    await Promise.allSettled(start());
    throw error;
  });
  await Promise.all(start());
  return result;
}
