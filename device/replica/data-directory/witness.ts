/**
 * Remembers how far the data directories of the other members have progressed. A directory that was restored from an old copy has
 * valid checksums, so its own board cannot detect the loss; a board that has seen a later state can. The sightings are kept in
 * the file `peers`, so that they survive a restart.
 *
 * All sightings belong to one cluster, and a member's recorded progress only grows until the sighting is forgotten. The file may
 * lag: it is written at once up to a member's first progress after a start, and then at most every 5 s. With a lagging, damaged
 * or missing file, the board still runs but detects fewer stale copies.
 *
 * For example, pi-2 reports progress 900, and pi-1 records it. An operator then restores pi-2 from a copy made at progress 700.
 * The new process reports that it started at 700, so pi-1's `DirectoryGuard` finds 700 below 900 and treats it as outdated.
 */

import { isCount, isText, listOr, objectOr, parseJson, toAsciiJson } from "../../json.ts";
import type { MemberId } from "../../raft/index.ts";
import { parseRemoval } from "../../storage/exclusion.ts";
import type { Disk } from "../../storage/index.ts";
import { sealText, unsealText } from "../../storage/sealed-text.ts";
import type { EntryId, Stamp } from "../../transport/stamp.ts";

/** The highest progress that a member has reported, and the process that reported it. */
export type Sighting = Pick<Stamp, "life" | "saved">;

const file = "peers";
const kind = "adrift-peers";
/** The time between two writes while only the progress changes. */
const writeEveryUs = 5_000_000;
/** Each new data directory is a new member. Beyond this number, the one that has not started for the longest time is forgotten. */
const membersMax = 64;

/** The sightings of one board. */
export class Witness {
  readonly #disk: Disk;
  /** The cluster to which the sightings belong. */
  #founding: string | null = null;
  /** In the order of the members' last starts. */
  readonly #sightings = new Map<MemberId, Sighting>();
  #removal: EntryId | null = null;
  #isUnsaved = false;
  #isWriting = false;
  #nextWriteUs = 0;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** The id of the cluster to which the sightings belong. */
  get founding(): string | null {
    return this.#founding;
  }

  /** The entry at which this board was reported as removed, if a release before format 11 has stored that here. */
  get removal(): EntryId | null {
    return this.#removal;
  }

  /** Reads the file. One that is missing or damaged counts as empty. */
  load(done: () => void): void {
    this.#disk.read(file, (read) => {
      const unsealed = read.ok ? unsealText(kind, read.value) : null;
      const content = unsealed?.kind === "valid" ? parseJson(unsealed.text) : null;
      const { founding, members, removal } = objectOr(content);
      this.#removal = parseRemoval(removal);
      this.#founding = isText(founding) ? founding : null;
      for (const row of listOr(members)) {
        const [member, life, saved] = listOr(row);
        if (isText(member) && isCount(life) && isCount(saved)) this.#sightings.set(member, { life, saved });
      }
      done();
    });
  }

  /** The sightings within a cluster. Those of any other are forgotten. */
  sightingsIn(founding: string): ReadonlyMap<MemberId, Sighting> {
    this.enter(founding);
    return this.#sightings;
  }

  /** Forgets the reports of any other cluster. Does nothing while the board has no identity. */
  enter(founding: string | null): void {
    if (founding === null || founding === this.#founding) return;
    this.#founding = founding;
    this.#sightings.clear();
    this.#removal = null;
  }

  /** Drops `removal` from the file. */
  forgetRemoval(nowUs: number): void {
    if (this.#removal === null) return;
    this.#removal = null;
    this.#isUnsaved = true;
    this.#nextWriteUs = 0;
    this.#writeIfDue(nowUs);
  }

  /** Notes a stamp that fits the sightings so far, and writes the file if that is due. */
  note({ member, life, started, saved }: Stamp, nowUs: number): void {
    const before = this.#sightings.get(member);
    if (saved > (before?.saved ?? 0)) {
      if (life !== before?.life) this.#noteStart(member);
      // Most copies are made while a board is stopped, so all up to its first progress after a start is written at once.
      if ((before?.saved ?? 0) <= started) this.#nextWriteUs = 0;
      this.#sightings.set(member, { life, saved });
      this.#isUnsaved = true;
    }
    this.#writeIfDue(nowUs);
  }

  /** Forgets what this process has reported. */
  forget({ member, life }: Stamp, nowUs: number): void {
    if (this.#sightings.get(member)?.life === life) {
      this.#sightings.delete(member);
      this.#isUnsaved = true;
      this.#nextWriteUs = 0;
    }
    this.#writeIfDue(nowUs);
  }

  #noteStart(member: MemberId): void {
    this.#sightings.delete(member);
    const [oldest] = this.#sightings.keys();
    if (oldest !== undefined && this.#sightings.size >= membersMax) this.#sightings.delete(oldest);
  }

  #writeIfDue(nowUs: number): void {
    if (!this.#isUnsaved || this.#isWriting || nowUs < this.#nextWriteUs) return;
    const members = Array.from(this.#sightings, ([member, { life, saved }]) => [member, life, saved]);
    const removal = this.#removal;
    const content = { founding: this.#founding, members, ...(removal && { removal }) };
    this.#isUnsaved = false;
    this.#isWriting = true;
    this.#nextWriteUs = nowUs + writeEveryUs;
    this.#disk.replace(file, sealText(kind, toAsciiJson(content)), ({ ok }) => {
      this.#isWriting = false;
      this.#isUnsaved ||= !ok;
    });
  }
}
