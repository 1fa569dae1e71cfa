/** The public API of storage: the durable state of a consensus member on a `Disk`. */

export type { BootRecord } from "./boot-record.ts";
export type { Disk, DiskError, DiskResult, DiskRoom, Done, SegmentDisk } from "./disk.ts";
export type { Exclusion } from "./exclusion.ts";
export { declareIncomplete, formatStorage } from "./format.ts";
export { openStorage } from "./open.ts";
export { initialHardState } from "./replay.ts";
export type {
  Damage,
  OnRecoveredPart,
  Opened,
  Recovered,
  SaveBatch,
  Storage,
  StorageIdentity,
  StorageOptions,
  StorageStatistics,
  TornTail,
} from "./storage.ts";
export { emptyBatch } from "./storage.ts";
