/** Gives each node's process a directory whose files survive a crash, but not the run. */

import { mkdirSync, mkdtempSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { orElse, removePath } from "../../../base/file-system.ts";
import type { ProgramCommand } from "../../programs/command.ts";
import { DataDirectory } from "./data-directory.ts";

/** The data directories of one run. */
export class DataDirectories {
  readonly #cleanup: CleanupProcess;
  readonly #isWatched: boolean;
  readonly #byNode = new Map<string, DataDirectory>();
  /** `null` until a process needs it. */
  #root: string | null = null;

  /** @param isWatched Whether Node.js programs in virtual time report their file operations. */
  constructor(cleanup: CleanupProcess, isWatched = false) {
    this.#cleanup = cleanup;
    this.#isWatched = isWatched;
  }

  /** `undefined` unless the node has had a process. */
  get(node: string): DataDirectory | undefined {
    return this.#byNode.get(node);
  }

  /** The command with the node's directory in `ADRIFT_DATA`. */
  commandFor(node: string, command: ProgramCommand): ProgramCommand {
    if (this.#root === null) {
      this.#root = realpathSync.native(mkdtempSync(join(tmpdir(), "adrift-data-")));
      this.#cleanup.remove(this.#root);
    }
    const path = join(this.#root, node);
    if (!this.#byNode.has(node)) {
      mkdirSync(path);
      this.#byNode.set(node, new DataDirectory(path));
    }
    const variables = { ADRIFT_DATA: path, ...(this.#isWatched && { ADRIFT_WATCHED_DATA: path }) };
    return { ...command, environment: { ...command.environment, ...variables } };
  }

  /** Frees the space before the next run. If a dying process prevents that, the cleanup process does it in the end. */
  remove(): void {
    orElse(() => this.#root !== null && removePath(this.#root), undefined);
  }
}
