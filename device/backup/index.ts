/**
 * Bootstraps a cluster from the data of another: `inspectDirectory`, `chooseSurvivor` and `backupOfDirectories`, then `renew`, and
 * `writeDirectory` for each initial member. `run` of `storage/task.ts` starts the steps that use a disk.
 */

export type { Backup, DirectoryDisks, Loss, NewCluster, Origin, Records } from "./backup.ts";
export { needsConfirmation, type ReplacementStep, type Settlement, settlementOf } from "./consent.ts";
export { recordsFolder } from "./event-log-records.ts";
export { type PlacedPartition, partitionsOf } from "./event-log-state.ts";
export { checkNoLeader, checkRecovery, checkSameKeys } from "./lost-majority.ts";
export { checkNoSecondCluster, chooseCluster } from "./new-cluster.ts";
export { isOlderCopy, readProgress } from "./older-copies.ts";
export {
  backupOfDirectories,
  type InspectedDirectory,
  inspectDirectory,
  inspectFormatted,
  type UsedDirectory,
} from "./read-directory.ts";
export { renew } from "./renew.ts";
export { firstIndexMax, type RestoreRules, restoreRules } from "./rules.ts";
export type { Refusal, RunningBoard, Survey } from "./survey.ts";
export { chooseSurvivor, hasMajority } from "./survivors.ts";
export { labelAfterRenewal, writeDirectory } from "./write-directory.ts";
