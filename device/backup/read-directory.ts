/** Reads the data directories of stopped boards, without changing them. */

import { type ClusterIdentity, settledIdOf } from "../cluster-identity.ts";
import { isCount, objectOr, parseJson } from "../json.ts";
import type { MachineHost } from "../machine/host.ts";
import { type Configuration, type LogIndex, simpleConfiguration, type Term } from "../raft/index.ts";
import { bootFile, decodeBootRecord, encodeBootRecord } from "../storage/boot-record.ts";
import type { BootRecord, Disk, Exclusion, OnRecoveredPart } from "../storage/index.ts";
import { type RecoveryResult, recover } from "../storage/recovery.ts";
import { attempt, DiskFailure, type Task, wait } from "../storage/task.ts";
import type { Backup, DirectoryDisks } from "./backup.ts";
import { type MergeRules, mergeRules } from "./event-log-merge.ts";
import { readReplicas } from "./event-log-replicas.ts";
import { readOnly } from "./read-only.ts";

/** What a data directory holds. `name` is the caller's, for messages. */
export type InspectedDirectory = UsedDirectory | (Place & ({ readonly kind: "blank" } | Unreadable));

/** A data directory with an intact log. */
export type UsedDirectory = Place & {
  readonly kind: "used";
  readonly boot: BootRecord;
  readonly founding: ClusterIdentity | null;
  /** The latest in its log; `null` if an earlier release has stored none. */
  readonly configuration: Configuration | null;
  /** Whether its board has declared that it lost entries. It then never votes again, but may be the best copy. */
  readonly isIncomplete: boolean;
  /** Present if another cluster has replaced its own. It then never votes again either. */
  readonly successor?: Exclusion["successor"];
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** See `Storage.progress`. */
  readonly progress: number;
};

type Place = { readonly name: string; readonly disks: DirectoryDisks };

/** `refused`: it may be intact, as with a newer format or a failed read. */
type Unreadable = { readonly kind: "damaged" | "refused"; readonly reason: string; readonly boot: BootRecord | null };

/** Verifies a data directory's log and snapshot, and describes them. */
export function* inspectDirectory(name: string, disks: DirectoryDisks): Task<InspectedDirectory> {
  const directory = yield* inspectFormatted(name, disks);
  return directory.kind === "used" && directory.lastIndex === 0 ? { name, disks, kind: "blank" } : directory;
}

/** Likewise, but a formatted log without entries counts as used: it has no data, but may have a vote. */
export function* inspectFormatted(name: string, disks: DirectoryDisks): Task<InspectedDirectory> {
  const { found, isIncomplete } = yield* readLog(disks.log, () => {});
  switch (found.kind) {
    case "empty":
      return { name, disks, kind: "blank" };
    case "damaged":
      return { name, disks, kind: "damaged", reason: `${found.damage.file}: ${found.damage.reason}`, boot: found.boot };
    case "refused":
      return { name, disks, kind: "refused", reason: `${found.file}: ${found.reason}`, boot: null };
    case "failed":
      return { name, disks, kind: "refused", reason: found.error.message, boot: null };
    case "valid": {
      const { boot, log, snapshot } = found;
      const { entries, founding, lastIndex, lastTerm } = log.replay;
      const latest = entries.findLast((entry) => entry.kind === "configuration") ?? snapshot?.snapshot;
      const configuration = latest?.configuration ?? (boot.founders ? simpleConfiguration(boot.founders) : null);
      const state = { isIncomplete, successor: found.exclusion?.successor, progress: log.progress };
      return { name, disks, kind: "used", boot, founding, configuration, lastIndex, lastTerm, ...state };
    }
  }
}

/**
 * Applies the whole log of `best` to empty `machines`: a directory does not show which of its last entries were committed.
 * Merges each partition from its replicas on `directories`.
 */
export function* backupOfDirectories(
  best: UsedDirectory,
  directories: readonly InspectedDirectory[],
  machines: MachineHost,
  rules: MergeRules = mergeRules,
): Task<Backup> {
  let restore = machines.restore();
  const { found } = yield* readLog(best.disks.log, (number, part) => {
    if (number === 0) restore = machines.restore();
    restore(part);
  });
  if (found.kind !== "valid" || found.log.replay.lastIndex !== best.lastIndex) {
    throw new DiskFailure({ kind: "failed", message: `${best.name} changed while it was read. Stop its board.` });
  }
  const snapshotIndex = found.snapshot?.snapshot.index ?? 0;
  for (const entry of found.log.replay.entries) {
    if (entry.kind === "command" && entry.index > snapshotIndex) machines.apply(entry.index, entry.data);
  }
  const { timeMs } = objectOr(parseJson(machines.snapshot(1).next().value?.data ?? ""));
  const { boot, lastIndex: index, lastTerm: term } = best;
  const origin = { cluster: boot.cluster, index, term, timeMs: isCount(timeMs) ? timeMs : 0, founding: best.founding };
  const holders = directories.flatMap((directory) => {
    if (directory.kind === "blank" || directory.boot === null || directory.disks.records === null) return [];
    const founding = settledIdOf((directory.kind === "used" ? directory : best).founding);
    return [{ board: directory.boot.board, disk: directory.disks.records, founding }];
  });
  return { origin, machines, ...(yield* readReplicas(machines, holders, rules)) };
}

/** Recovers a log, whichever board owns it. */
function* readLog(disk: Disk, onPart: OnRecoveredPart): Task<{ found: RecoveryResult; isIncomplete: boolean }> {
  const bytes = yield* attempt(wait<Uint8Array>((done) => disk.read(bootFile, done)));
  const record = bytes.ok ? decodeBootRecord(bytes.value) : null;
  const owner = record?.kind === "valid" ? record.boot : { cluster: "", board: "", member: "" };
  const isIncomplete = record?.kind === "valid" && record.state === "incomplete";
  const view = readOnly({
    list: (done) => disk.list(done),
    read(file, done) {
      if (file !== bootFile || !isIncomplete) disk.read(file, done);
      else disk.read(file, () => done({ ok: true, value: encodeBootRecord(owner, "formatted") }));
    },
  });
  const found = yield* wait<RecoveryResult>((done) =>
    recover(view, owner, onPart, (value) => done({ ok: true, value })),
  );
  return { found, isIncomplete };
}
