/** Gives each node's process files of its own, which survive a crash, but not the run. */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorCode, messageOf } from "../../../../device/errors.ts";
import type { FileLayout } from "../../../../device/program/protocol/files.ts";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { orElse, removePath } from "../../../base/file-system.ts";
import { UserError } from "../../../base/shell.ts";
import { grouped } from "../../../base/words.ts";
import type { Bypass } from "../../programs/bypass.ts";
import { type ProgramCommand, withPermittedPaths } from "../../programs/command.ts";
import { type Doubt, voiding } from "../../programs/doubt.ts";
import type { OpenFile } from "../../programs/process/open-resources.ts";
import { NodeFolder } from "./copies/node-folder.ts";
import { copyLimits } from "./copies/project-listing.ts";
import { type FolderSet, TestFolders } from "./copies/test-folders.ts";
import { readWrittenFiles } from "./copies/written-files.ts";
import { DataDirectory } from "./data-directory.ts";
import type { WrittenFiles } from "./node-directory.ts";
import { takeJournal, usesOfOpenFiles } from "./outside-journal.ts";
import { findOverlayDoubt, findRefusal, originalOf, overlayIn, removeOverlay } from "./overlay.ts";

/** What the nodes of a run have done with files. */
export type FileFindings = {
  readonly written: readonly WrittenFiles[];
  readonly bypasses: readonly Bypass[];
  /** Data may have passed between nodes or runs through a file, a change was refused, or a copy may explain a failure. */
  readonly doubts: readonly Doubt[];
  /** See `RecordedRun`. */
  readonly outsideChanges?: readonly string[];
};

type Borrowed = { readonly from: TestFolders; readonly set: FolderSet; readonly atMs: number };

/**
 * What a run's processes did when they were killed. One `in a turn` may still finish a write, so its files are not used again.
 * In real time, a daemon may even have survived, so neither are its paths.
 */
export type KilledState = "idle" | "in a turn" | "unknown";

const tooManyUses =
  "The nodes have used files outside the project too often to check whether they share data. Use a lower --rate or --time-limit.";

/** The nodes' files in one run. */
export class DataDirectories {
  readonly #cleanup: CleanupProcess;
  readonly #isWatched: boolean;
  readonly #byNode = new Map<string, DataDirectory>();
  /** `null` until a process needs it, and after the end. */
  #borrowed: Borrowed | null = null;
  /** How many processes were started. */
  #starts = 0;
  readonly #openFiles: (OpenFile & { readonly node: string })[] = [];

  /** @param isWatched Whether Node.js programs in virtual time report their file operations. */
  constructor(cleanup: CleanupProcess, isWatched = false) {
    this.#cleanup = cleanup;
    this.#isWatched = isWatched;
  }

  /** `undefined` unless the node has had a process. */
  get(node: string): DataDirectory | undefined {
    return this.#byNode.get(node);
  }

  /** The command for one start of a node, in its copy of the project. @throws {UserError} if that cannot be made */
  commandFor(node: string, command: ProgramCommand): ProgramCommand {
    const { folder, set, from } = explainingErrors(command, () => this.#folderOf(node, command));
    if (!this.#byNode.has(node)) this.#byNode.set(node, new DataDirectory(folder.data, folder));
    if (command.isConfined === true) return command;
    this.#starts += 1;
    const { root, top, snapshot } = folder.project;
    const layout: FileLayout = {
      node,
      start: this.#starts,
      journal: journalOf(set),
      testFolder: from.path,
      overlay: overlayIn(set.path),
      // No check of the files follows a folder of this name.
      moduleCache: join(from.path, "node-compile-cache"),
      data: folder.data,
      project: top,
      copyRoot: root,
      originals: snapshot.mapped,
    };
    const variables = {
      ADRIFT_FILES: JSON.stringify(layout),
      ...(this.#isWatched && { ADRIFT_WATCHED_DATA: folder.data }),
    };
    const own = withPermittedPaths(folder.commandOf(command), layout);
    return { ...own, environment: { ...own.environment, ...variables } };
  }

  /** Takes the files outside its own folders that a node has had open at its end. */
  noteOpenFiles(node: string, files: readonly OpenFile[]): void {
    this.#openFiles.push(...files.map((file) => ({ ...file, node })));
  }

  /** The same bypass, with the path that the program has used instead of one in the overlay. Call it before `finish`. */
  withOriginalPath(bypass: Bypass): Bypass {
    const original = this.#borrowed && bypass.file && originalOf(bypass.file, overlayIn(this.#borrowed.set.path));
    return original ? { ...bypass, file: original } : bypass;
  }

  /** Ends a run whose processes were killed. */
  finish(state: KilledState): FileFindings {
    if (this.#borrowed === null) return { written: [], bypasses: [], doubts: [] };
    const { from, set, atMs } = this.#borrowed;
    const uses = takeJournal(journalOf(set));
    if (uses === null) return { written: this.#giveBack(state), bypasses: [], doubts: [voiding(tooManyUses)] };
    const all = [...uses, ...usesOfOpenFiles(this.#openFiles, overlayIn(set.path))];
    const { sharing, bypasses } = from.outside.judgeRun(all);
    const excess = uses.some(({ use }) => use === "begin") ? null : from.snapshot.findChangedExcess(atMs);
    const [fatal, ofCopy] = [
      findRefusal(uses) ?? sharing ?? (excess && excessSentence(excess)),
      findOverlayDoubt(uses),
    ];
    return {
      written: this.#giveBack(state),
      bypasses,
      outsideChanges: from.outside.findChanges(all),
      doubts: [
        ...(fatal === null ? [] : [voiding(fatal)]),
        ...(ofCopy === null ? [] : [{ reason: ofCopy, causes: "wrong answers" } as const]),
      ],
    };
  }

  /** Like `finish`, after a start without requests. What it has written elsewhere counts for the next run. @throws {UserError} if a change was refused */
  finishProbe(wasIdle: boolean): void {
    if (this.#borrowed === null) return;
    const uses = takeJournal(journalOf(this.#borrowed.set)) ?? [];
    this.#borrowed.from.outside.noteProbe(uses.map((use) => ({ ...use, start: 0 })));
    this.#giveBack(wasIdle ? "idle" : "unknown");
    const refusal = findRefusal(uses);
    if (refusal !== null) throw new UserError(refusal);
  }

  #folderOf(node: string, command: ProgramCommand): Borrowed & { readonly folder: NodeFolder } {
    if (this.#borrowed === null) {
      const from = TestFolders.of(this.#cleanup, command);
      this.#borrowed = { from, set: from.borrow(), atMs: Date.now() };
    }
    const { from, set } = this.#borrowed;
    const folder = set.byNode.getOrInsertComputed(node, () => new NodeFolder(from.snapshot, join(set.path, node)));
    return { ...this.#borrowed, folder };
  }

  /** Returns what the nodes have written. If a dying process prevents a removal, the cleanup process does it in the end. */
  #giveBack(state: KilledState): readonly WrittenFiles[] {
    if (this.#borrowed === null) return [];
    const { from, set } = this.#borrowed;
    this.#borrowed = null;
    const used = [...set.byNode]
      .filter(([node]) => this.#byNode.has(node))
      .map(([node, folder]) => ({ node, folder, changes: folder.project.findChanges() }));
    const written = used.map(({ node, folder, changes }) => readWrittenFiles(node, folder, changes));
    const resetAll = (): boolean => {
      for (const { folder, changes } of used) folder.reset(changes);
      removeOverlay(overlayIn(set.path));
      return true;
    };
    if (state === "idle" && orElse(resetAll, false)) from.giveBack(set);
    else orElse(() => (state === "unknown" ? removePath(set.path) : from.renew(set)), undefined);
    return written;
  }
}

function journalOf({ path }: FolderSet): string {
  return join(path, "outside.jsonl");
}

function excessSentence(path: string): string {
  return (
    `The nodes share ${path}, and may have written to it. Each gets its own copy of only ${grouped(copyLimits.entries)} files or ` +
    `${copyLimits.mib} MiB of the project. Move the program into a smaller folder, and run the test there.`
  );
}

function explainingErrors<Result>({ folder }: ProgramCommand, copy: () => Result): Result {
  try {
    return copy();
  } catch (error) {
    if (errorCode(error) === "") throw error;
    const advice = "Free some space there, or set TMPDIR to another folder.";
    const problem = `The nodes' copies of ${folder} cannot be made in ${tmpdir()}: ${messageOf(error)}.`;
    throw new UserError(`${problem} ${advice}`, { cause: error });
  }
}
