/** Fetches a backup from a running cluster: the state from Raft's leader, then each partition from its own leader. */

import { appendFileSync, statSync, truncateSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { type PlacedPartition, partitionsOf } from "../../../../device/backup/index.ts";
import { listOr } from "../../../../device/json.ts";
import type { ConnectedClient } from "../../../../device/mqtt/client.ts";
import { metadataQuestion } from "../../../../device/removal/index.ts";
import { type BoardStatus, morePartitionsMax, type RequestedRecords } from "../../../../device/transport/envelope.ts";
import { isTooOld } from "../../../../device/transport/releases.ts";
import { BenchFailure } from "../../../base/bench.ts";
import type { Interruption } from "../../../base/shell.ts";
import { emptyMachines, firstLines, readContent, sealFile } from "./backup-file.ts";
import { type Copied, type CopySettings, copyPartitions } from "./event-log-copy.ts";
import { isTransient, TransferFailure, transferText } from "./transfer.ts";

/** Settings of a download. */
export type DownloadSettings = {
  readonly client: Pick<ConnectedClient, "submit" | "inquire" | "read" | "answeredBy" | "onStatus">;
  readonly cluster: string;
  /** An empty file. */
  readonly path: string;
  /** How long a failed transfer is tried again. */
  readonly patienceMs: number;
  /** Whether to leave out the records that stay unavailable. */
  readonly isPartial: boolean;
  readonly interruption: Interruption;
};

const retryMs = 250;

/** Writes the whole file. Returns the damaged replicas that it met. @throws {BenchFailure} if the cluster does not deliver it */
export async function download(settings: DownloadSettings): Promise<Copied["damaged"]> {
  const { client, cluster, path } = settings;
  appendFileSync(path, firstLines(cluster, Date.now()));
  const problem = await persist(settings, async () => {
    // A leader that was replaced cannot answer this read.
    await client.read("backup");
    for await (const text of transfer(settings, client.answeredBy())) appendFileSync(path, text);
  });
  if (problem !== null) throw new BenchFailure(`No leader has delivered the cluster's state (${problem})`);
  const damaged = await downloadRecords(settings);
  sealFile(path);
  return damaged;
}

async function downloadRecords(settings: DownloadSettings): Promise<Copied["damaged"]> {
  const { path } = settings;
  const { machines, origin } = readContent(path, statSync(path).size);
  const fetch: CopySettings["fetch"] = (board, records) =>
    transfer(settings, board, { ...records, index: origin.index });
  let current = partitionsOf(machines);
  let { patienceMs } = settings;
  const pending = new Map(current.map(({ log, title }) => [log, title]));
  const copies: Copied[] = [];
  for (const [log, title] of pending) {
    pending.delete(log);
    const failure = await persist({ ...settings, patienceMs }, async (isRepeated) => {
      if (isRepeated) current = await askPartitions(settings);
      const first = current.find((each) => each.log === log);
      // A topic that was deleted meanwhile stays in the backup, without records.
      if (first === undefined) return;
      // Small partitions share a transfer. After a failure this one goes alone, since another may have been the cause.
      const more = isRepeated ? [] : current.filter((each) => each.leader === first.leader && pending.has(each.log));
      const copied = await copyPartitions({ ...settings, fetch }, [first, ...more.slice(0, morePartitionsMax)]);
      for (const each of copied.logs) pending.delete(each);
      copies.push(copied);
    });
    if (failure === null) continue;
    const advice = "Start its boards, or leave it out with --partial.";
    if (!settings.isPartial) throw new BenchFailure(`The partition ${title} is unavailable (${failure}) ${advice}`);
    patienceMs = 0;
  }
  return copies.flatMap(({ damaged }) => damaged);
}

/** Repeats an attempt, each time without the text of the failed one. Returns the last problem if none succeeds. */
async function persist(
  { path, patienceMs, interruption }: DownloadSettings,
  attempt: (isRepeated: boolean) => Promise<void>,
): Promise<string | null> {
  const { size } = statSync(path);
  for (let untilMs: number | null = null; ; await pause(retryMs)) {
    stopIfRequested(interruption);
    try {
      await attempt(untilMs !== null);
      return null;
    } catch (error) {
      if (!isTransient(error)) throw error;
      truncateSync(path, size);
      if (untilMs !== null && performance.now() >= untilMs) return error.message;
      untilMs ??= performance.now() + patienceMs;
    }
  }
}

async function* transfer(
  settings: DownloadSettings,
  board: string | null,
  records?: RequestedRecords,
): AsyncGenerator<string, void> {
  if (board === null) throw new TransferFailure("It has no leader.");
  requireUpdated(settings, board);
  for await (const text of transferText(settings.client, board, records)) {
    stopIfRequested(settings.interruption);
    yield text;
  }
}

async function askPartitions({ client }: DownloadSettings): Promise<readonly PlacedPartition[]> {
  const outcome = await client.submit({ kind: "query", ...metadataQuestion, mode: "linearizable" });
  if (outcome.type !== "ok") throw new TransferFailure(outcome.error);
  const host = emptyMachines();
  for (const item of listOr(outcome.result)) host.machines.get("topics")?.restore(item);
  return partitionsOf(host);
}

/** @throws {BenchFailure} if the board's release is too old */
function requireUpdated({ client }: DownloadSettings, board: string): void {
  const statuses: BoardStatus[] = [];
  client.onStatus(({ from, status }) => from === board && status !== null && statuses.push(status))();
  if (statuses.length === 0 || !statuses.every(isTooOld)) return;
  throw new BenchFailure(
    `${board} runs a release that is too old for this command. Take the backup with that release, or stop all boards and copy their data directories.`,
  );
}

/** @throws {BenchFailure} after Ctrl-C */
export function stopIfRequested({ isRequested }: Interruption): void {
  if (isRequested) throw new BenchFailure("Interrupted.");
}
