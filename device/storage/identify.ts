/**
 * Finds out whose log a disk holds, and of which cluster, from its boot record and its last segment alone. Each segment's header
 * repeats the owner and the cluster's identity, so the size of the log does not matter, and its board may be running.
 */

import { type ClusterIdentity, settledIdOf } from "../cluster-identity.ts";
import { type BootRecord, bootFile, decodeBootRecord } from "./boot-record.ts";
import { sortFiles } from "./files.ts";
import { LogReader } from "./log-reader.ts";
import { readRecord } from "./record.ts";
import { segmentFile } from "./segment.ts";

/** What a log shows of itself. */
export type IdentifiedLog =
  | { readonly kind: "none" }
  | { readonly kind: "unreadable"; readonly reason: string }
  | {
      readonly kind: "known";
      readonly owner: BootRecord;
      /** `null` before the cluster's first leader, and up to format 5. */
      readonly founding: ClusterIdentity | null;
      /** Whether it has never had an entry. */
      readonly isEmpty: boolean;
    };

/**
 * Identifies a log. It may still be damaged elsewhere.
 *
 * @param names all files of the disk
 * @param read returns the boot record or the last segment; `null` if that fails
 */
export function identifyLog(names: readonly string[], read: (file: string) => Uint8Array | null): IdentifiedLog {
  const { boot, segments, snapshots } = sortFiles(names);
  const record = boot ? decodeBootRecord(read(bootFile) ?? new Uint8Array()) : null;
  if (record?.kind === "unknown") return unreadable(bootFile, record.reason);
  if (record?.kind === "valid" && record.state === "formatting") return { kind: "none" };
  const last = segments.at(-1);
  if (last === undefined) {
    return boot || snapshots.length > 0 ? unreadable(segmentFile(1), "the log has no segment") : { kind: "none" };
  }

  const file = segmentFile(last);
  const bytes = read(file);
  if (bytes === null) return unreadable(file, "it cannot be read");
  const first = readRecord(bytes, 0);
  if (first.kind === "invalid") return unreadable(file, first.reason);
  if (first.record.type !== "segment") return unreadable(file, "it has no header");
  const owner = record?.kind === "valid" ? record.boot : first.record.header.owner;
  const log = new LogReader(owner, 0);
  const problem = log.read(last, bytes, true);
  const { founding, lastIndex } = log.replay;
  if (problem?.kind === "refused") return unreadable(file, problem.reason);
  // A settled identity never changes. Any other may have been replaced behind the damage.
  if (problem !== null && settledIdOf(founding) === null) return unreadable(file, problem.damage.reason);
  return { kind: "known", owner, founding, isEmpty: problem === null && lastIndex === 0 };
}

function unreadable(file: string, reason: string): IdentifiedLog {
  return { kind: "unreadable", reason: `${file}: ${reason}` };
}
