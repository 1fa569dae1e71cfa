/** What the stories of Raft's log ask of a scene. Entries are named by their commands, such as `x = 1`. */

import { boardLogAt, type ShownEntry } from "../tab/log-view/state.ts";
import { type FilmSearch, required } from "./scene.ts";

export function entriesOf({ film, nowUs }: FilmSearch, board: string): readonly ShownEntry[] {
  return boardLogAt(film, board, nowUs).entries;
}

/** The boards whose logs contain the command. */
export function holders(scene: FilmSearch, command: string): readonly string[] {
  return scene.boards.filter((board) => entriesOf(scene, board).some((entry) => entry.command === command));
}

/** The boards that have the command, and regard it as committed. */
export function committers(scene: FilmSearch, command: string): readonly string[] {
  return scene.boards.filter((board) =>
    entriesOf(scene, board).some((entry) => entry.command === command && entry.state !== "uncommitted"),
  );
}

/** The command's index in the first log that contains it. */
export function indexOf(scene: FilmSearch, command: string): number {
  const entries = scene.boards.flatMap((board) => entriesOf(scene, board));
  return required(
    entries.find((entry) => entry.command === command),
    `entry ${command} at ${scene.nowUs} µs`,
  ).index;
}

/** The boards at which the key `x` has this value. */
export function boardsWithX({ film, nowUs, boards }: FilmSearch, value: number): readonly string[] {
  return boards.filter((board) => boardLogAt(film, board, nowUs).values.get("x") === String(value));
}

/** Whether all boards have the same entries, and have committed them. */
export function areLogsSettled(scene: FilmSearch): boolean {
  const logs = scene.boards.map((board) => entriesOf(scene, board));
  const isCommitted = logs.flat().every(({ state }) => state === "committed");
  return isCommitted && new Set(logs.map((log) => JSON.stringify(log))).size === 1;
}

/** Whether a list consists of exactly these boards. */
export function are(found: readonly string[], ...boards: readonly string[]): boolean {
  return found.join() === boards.join();
}
