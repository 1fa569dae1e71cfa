/** Locks the devices of a bench during the checks, so that no run is disturbed. */

import type { FolderLock } from "../../../../device/board/disk/folder-lock.ts";
import { messageOf } from "../../../../device/errors.ts";
import { takeDevices } from "../../cutters/leases/ledger-devices.ts";

/** A run that is ending may still hold a device. */
const patienceMs = 200;

/** The locks that the doctor holds. */
export class Devices {
  readonly #ledgerFolder: string;
  readonly #taken = new Map<string, Promise<FolderLock>>();

  constructor(ledgerFolder: string) {
    this.#ledgerFolder = ledgerFolder;
  }

  /** Locks these devices, unless it holds them already. Returns the reason if another run has one, otherwise `null`. */
  async take(names: readonly string[]): Promise<string | null> {
    const locks = names.map((name) => {
      const lock = this.#taken.get(name) ?? takeDevices(this.#ledgerFolder, [name], patienceMs);
      this.#taken.set(name, lock);
      return lock;
    });
    try {
      await Promise.all(locks);
      return null;
    } catch (error) {
      return messageOf(error);
    }
  }

  async release(): Promise<void> {
    const locks = await Promise.allSettled(this.#taken.values());
    this.#taken.clear();
    await Promise.all(locks.map((lock) => (lock.status === "fulfilled" ? lock.value.release() : null)));
  }
}
