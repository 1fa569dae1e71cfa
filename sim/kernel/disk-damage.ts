/** Damage to whole files, as a repair of the file system or a bad controller leaves it. */

import type { Random } from "../../device/random.ts";
import { SimFile } from "./disk-file.ts";

/** Where a repair of the file system puts a file that has lost its name. */
const found = "found.0";

/**
 * Damages one file and returns what happened; `null` if no file is suitable. Spares the end of the log and its marks,
 * since no board can detect their loss by itself.
 */
export function damageFile(files: Map<string, SimFile>, random: Random): string | null {
  const all = [...files].filter(([name]) => name !== found).sort(([one], [other]) => (one < other ? -1 : 1));
  const lastSegment = all.findLast(([name]) => kindOf(name) === "log")?.[0];
  const suitable = all.filter(([name]) => name !== lastSegment && name !== "marks");
  if (suitable.length === 0) return null;
  // Each kind of file is equally likely, however many segments or parts there are.
  const kind = random.pick([...new Set(suitable.map(([name]) => kindOf(name)))]);
  const [name, file] = random.pick(suitable.filter(([each]) => kindOf(each) === kind));
  const [otherName, other] = random.pick(all);
  // Parts do not name their snapshot, so those of another snapshot would be accepted.
  const isDetectable = otherName !== name && (kind !== "snapshot-parts" || kindOf(otherName) !== kind);
  if (isDetectable && random.chance(1, 3)) {
    files.set(name, SimFile.replaced(other.content()));
    return `${name} gets the content of ${otherName}`;
  }
  if (random.chance(1, 2)) {
    const length = random.pick([0, random.between(0, Math.max(1, file.length))]);
    files.set(name, SimFile.replaced(file.content().subarray(0, length)));
    return `${name} is cut to ${length} bytes`;
  }
  files.delete(name);
  files.set(found, file);
  return `${name} is renamed to ${found}`;
}

/** A file's name without its numbers. */
export function kindOf(name: string): string {
  return name.replace(/-\d.*$/, "");
}
