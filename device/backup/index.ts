/**
 * Founds a cluster from the data of another: `inspectCard`, `chooseSurvivor` and `backupOfCards`, then `renew`, and
 * `writeCard` for each founder. `run` of `storage/task.ts` starts the steps that use a disk.
 */

export type { Backup, CardDisks, Loss, NewCluster, Origin, Records } from "./backup.ts";
export { needsConfirmation, type ReplacementStep, type Settlement, settlementOf } from "./consent.ts";
export { recordsFolder } from "./event-log-records.ts";
export { type PlacedPartition, partitionsOf } from "./event-log-state.ts";
export { checkNoLeader, checkRecovery } from "./lost-majority.ts";
export { checkNoSecondCluster, chooseCluster } from "./new-cluster.ts";
export { isOlderCopy, readProgress } from "./older-copies.ts";
export { backupOfCards, type InspectedCard, inspectCard, inspectFormatted, type UsedCard } from "./read-directory.ts";
export { renew } from "./renew.ts";
export { firstIndexMax, type RestoreRules, restoreRules } from "./rules.ts";
export type { Refusal, RunningBoard, Survey } from "./survey.ts";
export { chooseSurvivor, hasMajority } from "./survivors.ts";
export { labelAfterRenewal, writeCard } from "./write-directory.ts";
