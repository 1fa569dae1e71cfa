/** Starts a board on changed copies of its disk. It must recover everything, or stop and leave the disk as it is. */

import { createRandom, type Random } from "../../../device/random.ts";
import { initialHardState, type StorageIdentity } from "../../../device/storage/index.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { BrokenInvariant } from "../violation.ts";
import { type DiskChange, diskChanges } from "./disk-changes.ts";
import { type Contents, DiskCopy, newMember } from "./disk-copy.ts";

/** Creates a check that tries all changes at some restarts. It takes no virtual time and no random numbers of the run. */
export function createDiskTests(seed: number, cluster: string): (board: SimBoard) => BrokenInvariant | null {
  return ({ name, boots, disk }) => {
    const random = createRandom(seed).fork(`disk trials ${name} ${boots}`);
    if (boots === 0 || !random.chance(1, 8)) return null;
    return tryChangedDisks(disk.durableContent(), { cluster, board: name }, random);
  };
}

/** Tries each of `changes` on a copy of `files`. Tries nothing if the disk does not open as it is. */
export function tryChangedDisks(
  files: ReadonlyMap<string, Uint8Array>,
  identity: StorageIdentity,
  random: Random,
  changes: readonly DiskChange[] = diskChanges,
): BrokenInvariant | null {
  // The first start removes torn records and superfluous files, in which a change would have no effect.
  const { verdict, contents, files: repaired } = new DiskCopy(files).start(identity, false);
  if (verdict !== "opens" || contents === null) return null;
  // Otherwise a restored copy could overtake the state that other boards have seen, by restarts alone.
  const progress = new DiskCopy(repaired).start(identity, false).contents?.progress;
  if (progress !== contents.progress)
    return { invariant: "a start is no progress", detail: `it reports ${contents.progress}, and then ${progress}` };
  for (const change of changes) {
    const copy = new DiskCopy(repaired);
    const what = change.apply(copy, random, contents);
    const broken = checkStart(copy, random.chance(1, 2), change, contents);
    if (broken !== null) return { ...broken, detail: `on a copy of its disk, ${what}; ${broken.detail}` };
  }
  return null;
}

function checkStart(
  copy: DiskCopy,
  rejoins: boolean,
  { allows }: DiskChange,
  expected: Contents,
): BrokenInvariant | null {
  const { verdict, reason, contents, files } = copy.start(expected.boot, rejoins);
  if (!allows.includes(verdict)) {
    const detail = `the result is "${verdict}", not "${allows.join('" or "')}". ${reason}`.trimEnd();
    return { invariant: "a changed disk is recognized", detail };
  }
  if (contents === null || (verdict === "damaged" && !rejoins)) {
    const before = copy.files;
    const file = [...before.keys(), ...files.keys()].find((name) => !isSame(before.get(name), files.get(name)));
    if (file === undefined) return null;
    return { invariant: "a disk that does not open is unchanged", detail: `the board changes ${file}` };
  }
  const field = differenceOf(contents, verdict === "opens" ? expected : emptyFor(expected));
  if (field === undefined) return null;
  return {
    invariant: "a disk opens whole or not at all",
    detail: `the board starts with a difference in its ${field}`,
  };
}

/** The first field that differs. A snapshot and the entries that it covers can stand in for each other. */
function differenceOf(found: Contents, expected: Contents): string | undefined {
  const hasWholeLog = found.snapshot === null && found.entries[0]?.index === 1;
  const coveredThrough = found.snapshot?.index ?? 0;
  const essentials = ({ boot, founding, hardState, snapshot, state, entries }: Contents): Record<string, unknown> => ({
    "boot record": boot,
    identity: founding,
    "term or vote": hardState,
    snapshot: hasWholeLog ? null : [snapshot, state],
    entries: entries.filter(({ index }) => index > coveredThrough),
  });
  const [one, other] = [essentials(found), essentials(expected)];
  return Object.keys(one).find((field) => JSON.stringify(one[field]) !== JSON.stringify(other[field]));
}

function emptyFor({ boot }: Contents): Contents {
  const log = { hardState: initialHardState, snapshot: null, entries: [], founding: null, progress: 0 };
  return { boot: { cluster: boot.cluster, board: boot.board, member: newMember }, ...log, state: "" };
}

function isSame(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  return one !== undefined && one.length === other?.length && one.every((byte, offset) => byte === other[offset]);
}
