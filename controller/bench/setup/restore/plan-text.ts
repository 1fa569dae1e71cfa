/** What `restore` and `recover` print before they ask. */

import { type Backup, type InspectedDirectory, type Loss, partitionsOf } from "../../../../device/backup/index.ts";
import { grouped, listed, shortened } from "../../../base/words.ts";
import type { Site } from "../backup/site.ts";

/** A data directory in one line. */
export function directoryText(directory: InspectedDirectory): string {
  if (directory.kind === "blank") return `  ${directory.name}: empty`;
  if (directory.kind !== "used")
    return `  ${directory.name}: ${directory.kind === "damaged" ? "damaged" : "unreadable"} (${directory.reason})`;
  const { name, boot, founding, lastIndex, lastTerm, successor } = directory;
  const owner = `${boot.board} of ${boot.cluster}${founding === null ? "" : ` (identity ${founding.id})`}`;
  const replaced = successor === undefined ? "" : `, replaced by the cluster of ${successor.board}`;
  return `  ${name}: ${owner}, up to entry ${grouped(lastIndex)} of term ${lastTerm}${replaced}`;
}

/** The partitions of which a backup has no copy. */
export function missingPartitions({ machines, ends }: Backup): readonly string[] {
  return partitionsOf(machines).flatMap(({ log, title }) => (ends.has(log) ? [] : [title]));
}

/** The records that a backup lacks, with a line for each partition. */
export function missingText({ machines, ends, losses }: Backup): readonly string[] {
  const lines = partitionsOf(machines).flatMap(({ log, title }) => {
    const ranges = losses.filter((loss) => loss.log === log).map((loss) => rangeText(loss, ends.get(log) ?? 0));
    const remark = ends.has(log) ? "" : " (the partition has no copy, and starts empty)";
    return ranges.length === 0 ? [] : [`  ${title}: ${listed(ranges)}${remark}`];
  });
  return lines.length === 0 ? [] : ["These records are missing, since no intact copy was found:", ...lines];
}

function rangeText({ fromOffset, endOffset }: Loss, keptOffset: number): string {
  if (endOffset === null && fromOffset < keptOffset) {
    return `any records from offset ${fromOffset} on that only other replicas had (the copy ends at ${keptOffset - 1})`;
  }
  if (endOffset === null) return `any records from offset ${fromOffset} on`;
  return endOffset === fromOffset + 1 ? `offset ${fromOffset}` : `offsets ${fromOffset} to ${endOffset - 1}`;
}

/** The new cluster, and what becomes of each board. */
export function planText({ cluster, founders, former, absent }: Site, backup: Backup): readonly string[] {
  const shrunk = partitionsOf(backup.machines).filter(({ replicationFactor }) => replicationFactor > founders.length);
  const titles = shortened(listed(shrunk.map(({ title }) => title)), 200);
  return [
    ...missingText(backup),
    `The cluster ${cluster} gets a new identity. All sessions, locks and ephemeral nodes end.`,
    ...founders.map(({ board, place }) => `  ${board}: gets the data and a vote, in ${place}`),
    ...former.map(({ board }) => `  ${board}: is not in the bench, and gets no data`),
    ...absent.map((board) => `  ${board}: is left out, and can join later only with an empty data directory`),
    ...(shrunk.length === 0 ? [] : [`These partitions get fewer replicas until more boards have joined: ${titles}.`]),
    "Any existing data moves to set-aside/ in its data directory.",
  ];
}
