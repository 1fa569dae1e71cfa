/** Finds out what each board needs for an update, and gets its Node, before any board changes. */

import { BenchFailure } from "../../../base/bench.ts";
import { getBoardNode, type NodeFile } from "../node/board-node.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import type { BoardProgram } from "./board-program.ts";
import { type BoardState, type NodeChange, nodeChangeFor, whyNotInstallNode } from "./board-state.ts";
import { reasonOf } from "./deploy.ts";
import type { Program } from "./program.ts";

/** What an update changes on one board. */
export type BoardNeeds = {
  readonly board: string;
  /** The SHA-256 of its present program; empty if it cannot be read. */
  readonly current: string;
  readonly runsIt: boolean;
  /** The keys of its `board.yaml` that change. */
  readonly settings: readonly string[];
  readonly node: NodeChange | null;
  /** Why it cannot be updated, whatever the other boards do. */
  readonly obstacle: string | null;
};

/** A board's state, or the reason why it cannot be read. */
export type Survey = ReadonlyMap<string, BoardState | string>;

/** Asks all boards at once. */
export async function surveyBoards(programs: ReadonlyMap<string, BoardProgram>): Promise<Survey> {
  const ask = async ([board, onBoard]: [string, BoardProgram]) =>
    [board, await onBoard.state().catch(reasonOf)] as const;
  return new Map(await Promise.all(Array.from(programs, ask)));
}

/** Changes nothing. */
export function findNeeds(
  programs: ReadonlyMap<string, BoardProgram>,
  survey: Survey,
  program: Program,
): Promise<readonly BoardNeeds[]> {
  return Promise.all(
    Array.from(programs, async ([board, onBoard]) => {
      const unknown = { board, current: "", runsIt: false, settings: [], node: null };
      const state = survey.get(board) ?? "It has no address.";
      if (typeof state === "string") return { ...unknown, obstacle: state };
      return await needsOf(board, onBoard, state, program).catch((error) => ({
        ...unknown,
        obstacle: reasonOf(error),
      }));
    }),
  );
}

/** Whether the update restarts the board. */
export function isChanged({ runsIt, settings }: BoardNeeds): boolean {
  return !runsIt || settings.length > 0;
}

/**
 * The verified archive for each board that needs Node. Each platform's is read or downloaded once.
 *
 * @throws {UserError} if the file is unfit
 * @throws {BenchFailure} if a download fails
 */
export async function getArchives(
  needs: readonly BoardNeeds[],
  file: NodeFile | null,
  log: (sentence: string) => void,
): Promise<ReadonlyMap<string, NodeArchive>> {
  const byPlatform = new Map<string, NodeArchive>();
  const byBoard = new Map<string, NodeArchive>();
  for (const { board, node } of needs) {
    if (node?.kind !== "install") continue;
    const archive = byPlatform.get(node.platform) ?? (await getBoardNode(node.platform, file, log));
    byPlatform.set(node.platform, archive);
    byBoard.set(board, archive);
  }
  return byBoard;
}

/** Lets each board that lacks Node's library download it. @throws {BenchFailure} with all boards that cannot */
export async function downloadLibraries(
  needs: readonly BoardNeeds[],
  programs: ReadonlyMap<string, BoardProgram>,
  log: (sentence: string) => void,
): Promise<void> {
  const downloads = needs.map(async ({ board, node }) => {
    if (node?.kind !== "install" || !node.library) return undefined;
    log(`${board}: downloading libatomic1`);
    return await programs.get(board)?.downloadLibrary().catch(reasonOf);
  });
  const failures = (await Promise.all(downloads)).filter((failure) => failure !== undefined);
  if (failures.length > 0) throw new BenchFailure(failures.join("\n"));
}

async function needsOf(board: string, onBoard: BoardProgram, state: BoardState, program: Program): Promise<BoardNeeds> {
  const current = await onBoard.sha256();
  const settings = await onBoard.otherSettings();
  const node = nodeChangeFor(program.text, state);
  const needs = { board, current, runsIt: current === program.sha256, settings, node, obstacle: null };
  if (!isChanged(needs)) return needs;
  const obstacle = await onBoard.whyNotChangeTo(program.text);
  return { ...needs, obstacle: obstacle ?? (node?.kind === "install" ? whyNotInstallNode(state) : null) };
}
