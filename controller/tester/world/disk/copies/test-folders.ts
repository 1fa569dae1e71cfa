/** The nodes' folders of one test. A run borrows a set of them, and a later run gets that set again. */

import { createHash } from "node:crypto";
import { mkdirSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorCode } from "../../../../../device/errors.ts";
import type { CleanupProcess } from "../../../../base/child/cleanup-process.ts";
import { removePath } from "../../../../base/file-system.ts";
import type { ProgramCommand } from "../../../programs/command.ts";
import { OutsideFiles } from "../outside-files.ts";
import type { NodeFolder } from "./node-folder.ts";
import { type ProjectFolders, ProjectSnapshot, projectFoldersOf } from "./project-snapshot.ts";

/** The folders of one run's nodes. A node gets its own when it first starts. */
export type FolderSet = { readonly number: number; readonly path: string; readonly byNode: Map<string, NodeFolder> };

/** By test, which its cleanup process stands for, and then by project. */
const known = new WeakMap<CleanupProcess, Map<string, TestFolders>>();

/** The folders of one test. Its cleanup process removes them. */
export class TestFolders {
  readonly path: string;
  readonly snapshot: ProjectSnapshot;
  readonly outside: OutsideFiles;
  /** By their numbers, the sets that no run uses, which are as new. `null` for one that is in use, or lost. */
  readonly #idle: (FolderSet | null)[] = [];

  /** Takes the snapshot of a command's project at the first call. */
  static of(cleanup: CleanupProcess, command: ProgramCommand): TestFolders {
    const project = projectFoldersOf(command);
    return known
      .getOrInsert(cleanup, new Map())
      .getOrInsertComputed(project.join(), () => new TestFolders(cleanup, project));
  }

  private constructor(cleanup: CleanupProcess, project: ProjectFolders) {
    this.path = claimFolder(project.join());
    cleanup.remove(this.path);
    this.snapshot = new ProjectSnapshot(project, join(this.path, "snapshot"));
    this.outside = new OutsideFiles(this.path);
  }

  /** Takes the lowest number, so that a run has the same paths whatever has happened before it. */
  borrow(): FolderSet {
    const set = this.#idle.find((each) => each !== null) ?? this.#create(this.#idle.length);
    this.#idle[set.number] = null;
    return set;
  }

  /** Takes a set whose folders are as new. */
  giveBack(set: FolderSet): void {
    this.#idle[set.number] = set;
  }

  /** Replaces a set whose processes were killed at work with an empty one. */
  renew({ number, path }: FolderSet): void {
    removePath(path);
    this.giveBack(this.#create(number));
  }

  #create(number: number): FolderSet {
    const path = join(this.path, String(number));
    mkdirSync(path);
    return { number, path, byNode: new Map() };
  }
}

/**
 * Makes a folder whose name is the same in each test of a project, unless another test has it. So a run repeats even if the
 * program sends its own paths. The name is short, because the path of a Unix socket in it has a limit of 104 bytes. All lanes
 * of a series get names of the same length, so that such a program sends as many bytes in each.
 */
function claimFolder(project: string): string {
  const hash = createHash("sha256").update(project).digest("hex").slice(0, 4);
  for (let number = 0; ; number += 1) {
    const path = join(realpathSync.native(tmpdir()), `adrift-${hash}-${number.toString(36)}`);
    try {
      mkdirSync(path, { mode: 0o700 });
      return path;
    } catch (error) {
      if (errorCode(error) !== "EEXIST") throw error;
    }
  }
}
