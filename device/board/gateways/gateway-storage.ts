/** A gateway's own disk. Nothing is created or loaded until the gateway asks for its id. */

import { messageOf } from "../../errors.ts";
import type { StoringHost } from "../../gateway/gateway.ts";
import type { Done, Inherit, SegmentDisk, SetAside } from "../../storage/disk.ts";
import { type GatewayFolder, openGatewayFolder } from "../disk/gateway-folder.ts";
import { openFilesLimit } from "./figures.ts";

/** Settings of a `GatewayStorage`. */
export type GatewayStorageSettings = {
  readonly folder: string;
  /** This board's identity in Raft; `null` while its log is being read. */
  readonly member: () => string | null;
  /** Adds the simulated faults of the board's disk. */
  readonly withFaults: (disk: SegmentDisk) => SegmentDisk;
  /** Called when the id is known, or should be asked for again. */
  readonly onChange: () => void;
  readonly warn: StoringHost["warn"];
};

type Opened = GatewayFolder & { readonly faulty: SegmentDisk };

const retryMs = 1_000;

/** Each open file has two descriptors, and half of them are left for connections. */
const descriptorsPerFile = 4;
const openFilesMax = 2_048;

/** The folder of one gateway during one boot. */
export class GatewayStorage {
  readonly #settings: GatewayStorageSettings;
  #opened: Opened | null = null;
  /** The latest attempt to open the folder; `null` if another may begin. */
  #attempt: Promise<void> | null = null;
  #retry: NodeJS.Timeout | undefined;

  constructor(settings: GatewayStorageSettings) {
    this.#settings = settings;
  }

  /** See `StoringHost.diskId`. */
  id(inherit: Inherit): string | null {
    const member = this.#attempt === null ? this.#settings.member() : null;
    if (member !== null) this.#attempt = this.#open(member, inherit).then(this.#settings.onChange);
    return this.#opened?.id ?? null;
  }

  get disk(): SegmentDisk {
    return this.#folder.faulty;
  }

  readonly setAside: SetAside = (isChosen, done) => this.#folder.setAside(isChosen, done);

  async close(): Promise<void> {
    await this.#attempt;
    clearTimeout(this.#retry);
    await this.#opened?.disk.close();
  }

  get #folder(): Opened {
    if (this.#opened === null) throw new Error("A gateway has used its disk before that had an id.");
    return this.#opened;
  }

  /** Only an operator can free that space. */
  readonly #onSetAside: Done<string> = (result) => {
    const { warn } = this.#settings;
    if (!result.ok) warn("could not set records aside", { reason: result.error.message });
    else warn("set former records aside: delete them if no topic lacks any", { folder: result.value });
  };

  async #open(member: string, inherit: Inherit): Promise<void> {
    const { folder, withFaults, onChange, warn } = this.#settings;
    try {
      const filesMax = Math.min(openFilesMax, (openFilesLimit() ?? Number.POSITIVE_INFINITY) / descriptorsPerFile);
      const opened = await openGatewayFolder(folder, {
        member,
        inherit,
        openFilesMax: filesMax,
        onSetAside: this.#onSetAside,
      });
      this.#opened = opened && { ...opened, faulty: withFaults(opened.disk) };
    } catch (error) {
      warn("could not open the folder of a gateway", { folder, reason: messageOf(error) });
    }
    if (this.#opened !== null) return;
    this.#retry = setTimeout(() => {
      this.#attempt = null;
      onChange();
    }, retryMs);
  }
}
