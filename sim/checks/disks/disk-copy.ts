/** A copy of a board's disk, outside of the world and its time. */

import { messageOf } from "../../../device/errors.ts";
import { createRandom } from "../../../device/random.ts";
import { open } from "../../../device/replica/opening.ts";
import type { BootRecord, Disk, Recovered, Storage, StorageIdentity } from "../../../device/storage/index.ts";
import { goodDiskTiming, SimDisk } from "../../kernel/disk.ts";
import type { Files } from "./stored-files.ts";

/** What a board finds on a disk that opens. `state` is that of the snapshot. */
export type Contents = Pick<Recovered, "hardState" | "snapshot" | "entries"> &
  Pick<Storage, "founding" | "progress"> & {
    readonly boot: BootRecord;
    readonly state: string;
  };

/** The result of starting a board. A `damaged` disk has contents only if the board has formatted it again. */
export type Start = {
  readonly verdict: "opens" | "damaged" | "refused" | "empty" | "crashes" | "hangs";
  readonly reason: string;
  readonly contents: Contents | null;
  /** The files afterwards. */
  readonly files: Files;
};

/** The identity of a board that starts over on a copy. */
export const newMember = "new-member";

/** Files on which a board can be started. */
export class DiskCopy {
  readonly files: Files;
  /** Whether the disk is full until a file is removed. */
  isFull = false;

  constructor(files: ReadonlyMap<string, Uint8Array>) {
    this.files = new Map(files);
  }

  /** Opens the files as a board does at its start. This copy remains as it is. */
  start({ cluster, board }: StorageIdentity, rejoinAfterDamage: boolean): Start {
    let verdict: Start["verdict"] | null = null;
    let reason = "";
    let contents: Contents | null = null;
    let state = "";
    const onPart = (number: number, { data }: { readonly data: string }): void => {
      state = number === 0 ? data : state + data;
    };
    try {
      const files = this.#filesAfter((disk) =>
        open(
          { cluster, board, disk, storage: {}, onPart, createMember: () => newMember, rejoinAfterDamage },
          {
            damaged(damage) {
              verdict = "damaged";
              reason = `${damage.file}: ${damage.reason}`;
            },
            erasable: (_, erase) => erase(),
            reborn() {
              verdict ??= "empty";
            },
            ready({ founding, progress }, boot, { hardState, snapshot, entries }) {
              verdict ??= "opens";
              if (snapshot === null) state = "";
              contents = { boot, founding, progress, hardState, snapshot, entries, state };
            },
            failed(message) {
              verdict ??= "refused";
              reason = message;
            },
          },
        ),
      );
      return { verdict: verdict ?? "hangs", reason, contents, files };
    } catch (error) {
      return { verdict: "crashes", reason: messageOf(error), contents: null, files: this.files };
    }
  }

  /** Changes the files by operations of a disk. */
  write(operate: (disk: Disk) => void): void {
    for (const [file, bytes] of this.#filesAfter(operate)) this.files.set(file, bytes);
  }

  #filesAfter(operate: (disk: Disk) => void): Files {
    const completions: (() => void)[] = [];
    const schedule = (_delayUs: number, completion: () => void): void => void completions.push(completion);
    const settle = (): void => {
      // A completion may add others, which this loop reaches too.
      for (const complete of completions) complete();
      completions.length = 0;
    };
    const device = new SimDisk({ schedule, random: createRandom("copy"), timing: goodDiskTiming });
    const disk = device.mount();
    for (const [file, bytes] of this.files) disk.replace(file, bytes, () => {});
    settle();
    device.setFull(this.isFull);
    const remove: Disk["remove"] = (file, done) => {
      device.setFull(false);
      disk.remove(file, done);
    };
    operate({ ...disk, remove });
    settle();
    return new Map(device.durableContent());
  }
}
