/** Disks for Raft's own boards on this machine, so that a power cut takes what they have not flushed. */

import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import { createRandom } from "../../../device/random.ts";
import { BenchFailure } from "../../base/bench.ts";
import { LoopDisk } from "./loop-disk.ts";
import { MountSpace } from "./mount-space.ts";

const sizeMib = 4_096;

/** The disks of one bench. */
export class BoardDisks {
  readonly #space = new MountSpace();
  readonly #disks = new Map<string, LoopDisk>();
  readonly #random = createRandom(Date.now());

  /** Creates an empty disk for each board in a temporary folder. Returns `null` if this machine or user cannot have them. */
  static create(folder: string, boards: readonly string[]): BoardDisks | null {
    const created = new BoardDisks();
    try {
      for (const board of boards) created.#disks.set(board, new LoopDisk(created.#space, join(folder, board), sizeMib));
      return created;
    } catch {
      // The run then reports that its power cuts only kill.
      created.close();
      return null;
    }
  }

  /** Moves each board's data folder within `folder` onto its disk, and leaves a link in its place. */
  async insert(folder: string): Promise<void> {
    for (const [board, disk] of this.#disks) {
      const [plain, moved] = [join(folder, board), join(disk.path, "data")];
      await this.#space.run('mkdir -p "$1"; mv "$1" "$2"', plain, moved);
      symlinkSync(this.#space.outside(moved), plain);
      await disk.flush();
    }
  }

  /** Call when the board's process has ended. @throws {BenchFailure} */
  async cutPower(board: string): Promise<void> {
    await this.#disks
      .get(board)
      ?.cutPower(() => Promise.resolve(), this.#random)
      .catch((error: unknown) => {
        throw new BenchFailure(`The disk of ${board} could not be remounted after its power cut: ${messageOf(error)}`);
      });
  }

  close(): void {
    this.#space.close();
  }
}
