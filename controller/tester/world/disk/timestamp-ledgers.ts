/** Gives each node a file in which the preload keeps the virtual timestamps of its files across crashes. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { orElse, removePath } from "../../../base/file-system.ts";
import type { ProgramCommand } from "../../programs/command.ts";

/** The ledgers of one run. */
export class TimestampLedgers {
  readonly #cleanup: CleanupProcess;
  /** By node, the real time of its first start. */
  readonly #startsMs = new Map<string, number>();
  /** `null` until a process needs it. */
  #folder: string | null = null;

  constructor(cleanup: CleanupProcess) {
    this.#cleanup = cleanup;
  }

  /** The command with the node's ledger. Call it when the node's files are in place, so that they precede its start. */
  commandFor(node: string, command: ProgramCommand): ProgramCommand {
    if (this.#folder === null) {
      this.#folder = mkdtempSync(join(tmpdir(), "adrift-timestamps-"));
      this.#cleanup.remove(this.#folder);
    }
    // `Date.now` rounds down, and timestamps do not.
    const startMs = this.#startsMs.get(node) ?? Date.now() + 1;
    this.#startsMs.set(node, startMs);
    const variables = { ADRIFT_TIMESTAMPS: join(this.#folder, node), ADRIFT_REAL_START: String(startMs) };
    return { ...command, environment: { ...command.environment, ...variables } };
  }

  /** If a dying process prevents this, the cleanup process does it in the end. */
  remove(): void {
    orElse(() => this.#folder !== null && removePath(this.#folder), undefined);
  }
}
