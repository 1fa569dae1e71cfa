/** Gives each node's process a directory whose files survive a crash, but not the run. */

import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CleanupProcess } from "../base/child/cleanup-process.ts";
import { orElse, removePath } from "../base/file-system.ts";
import type { ProgramCommand } from "./program-process.ts";

/** The data directories of one run. */
export class DataDirectories {
  readonly #cleanup: CleanupProcess;
  /** `null` until a process needs it. */
  #root: string | null = null;

  constructor(cleanup: CleanupProcess) {
    this.#cleanup = cleanup;
  }

  /** The command with the node's directory in `ADRIFT_DATA`. */
  commandFor(node: string, command: ProgramCommand): ProgramCommand {
    if (this.#root === null) {
      this.#root = mkdtempSync(join(tmpdir(), "adrift-data-"));
      this.#cleanup.remove(this.#root);
    }
    const path = join(this.#root, node);
    mkdirSync(path, { recursive: true });
    return { ...command, environment: { ...command.environment, ADRIFT_DATA: path } };
  }

  /** Frees the space before the next run. If a dying process prevents that, the cleanup process does it in the end. */
  remove(): void {
    orElse(() => this.#root !== null && removePath(this.#root), undefined);
  }
}
