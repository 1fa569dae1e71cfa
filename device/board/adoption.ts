/**
 * Keeps a board that an adoption has brought from ending a running cluster.
 *
 * A restored cluster with a quorum stops the one that it replaces for good, even if that has a quorum too. An adoption gives a board new
 * keys and addresses, and so may cause a meeting that no operator has meant. It therefore leaves a note in the log's folder, with
 * the id of the cluster that it has seen running. If it has seen none, the board looks for one itself. With another cluster's data,
 * the board then does not start, and the others never receive its stamp. See decision 0057.
 *
 * The first start that passes removes the note, and a restore sets it aside with the log. So restored boards stop old ones as ever.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isOfOtherCluster, settledIdOf } from "../cluster-identity.ts";
import { collectStatuses } from "../mqtt/collect-statuses.ts";
import type { Keys } from "../mqtt/keys.ts";
import { identifyLog } from "../storage/identify.ts";
import type { BoardConfiguration } from "./configuration/configuration.ts";
import { DataFolderError } from "./disk/data-folder-error.ts";
import { Folder } from "./disk/folder.ts";
import { readTextFileOrNull } from "./text-file.ts";

/** The name of the note. It holds a cluster's id, or nothing. */
export const adoptionNote = "adopted";

/** Boards report every second. The board listens for this time beyond the longest election timeout. */
const reportMs = 2_000;

/** Call before the board opens its log or a port. @throws {DataFolderError} if it must not start */
export async function checkAdoption(
  configuration: BoardConfiguration,
  keys: Keys | null,
  logFolder: string,
): Promise<void> {
  const noted = readTextFileOrNull(join(logFolder, adoptionNote))?.trim();
  if (noted === undefined) return;
  const log = identifyLog(readdirSync(logFolder), (file) => readFileSync(join(logFolder, file)));
  // The board reports the damage itself, and the note stays for the time after a repair.
  if (log.kind === "unreadable") return;
  const founding = log.kind === "known" ? log.founding : null;
  const mustLook = noted === "" && settledIdOf(founding) !== null;
  const running = mustLook ? await findRunningClusters(configuration, keys) : [noted];
  const other = running.find((id) => isOfOtherCluster(founding, id));

  const folder = await Folder.open(logFolder);
  try {
    if (other === undefined) return await folder.remove(adoptionNote);
    // At the next start, that cluster may be without a leader, as after a power cut.
    if (other !== null && other !== noted) await folder.replace(adoptionNote, Buffer.from(other));
  } finally {
    await folder.close();
  }
  throw new DataFolderError(
    `${configuration.data}: its data belongs to another cluster than the one that was running when this board was adopted, so the ` +
      'board does not start. Both keep their data. To join that cluster without this data, use "adrift adopt --set-aside".',
  );
}

/** The ids of the clusters that have a leader now, as far as their brokers can be reached. */
async function findRunningClusters(
  { cluster, board, brokers, timing }: BoardConfiguration,
  keys: Keys | null,
): Promise<readonly (string | null)[]> {
  const statuses = await collectStatuses({ cluster, brokers, name: board, keys }, timing.electionMaxMs + reportMs);
  return statuses.flatMap(({ status }) =>
    status?.role === "leader" && status.replacedBy === undefined ? [status.founding ?? null] : [],
  );
}
