/** Fetches a backup from a running cluster: the state from Raft's leader, then each partition from its own leader. */

import { createHash, randomInt } from "node:crypto";
import { appendFileSync, statSync, truncateSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { type PlacedPartition, partitionsOf } from "../../../device/backup/index.ts";
import { isText, listOr, objectOr } from "../../../device/json.ts";
import { type ConnectedClient, DefiniteError, IndefiniteError } from "../../../device/mqtt/client.ts";
import type { BackupRequest } from "../../../device/transport/envelope.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { Interruption } from "../../base/shell.ts";
import { emptyMachines, firstLines, lastLine, readContent } from "./backup-file.ts";

/** Settings of a download. */
export type DownloadSettings = {
  readonly client: Pick<ConnectedClient, "submit" | "inquire" | "read" | "answeredBy" | "onStatus">;
  readonly cluster: string;
  /** An empty file. */
  readonly path: string;
  /** How long a failed transfer is tried again. */
  readonly patienceMs: number;
  /** Whether to leave out the partitions that stay unavailable. */
  readonly isPartial: boolean;
  readonly interruption: Interruption;
};

/** The first format whose boards send backups. */
const backupFormat = 7;
const retryMs = 250;
/** Pieces shrink while one takes longer than this, since heartbeats wait behind it on a slow link. */
const pieceMsMax = 40;
const pieceBytes = { min: 4_096, max: 65_536 };

/** Another attempt may succeed. */
class TransferFailure extends Error {}

/** Writes the whole file. @throws {BenchFailure} if the cluster does not deliver it */
export async function download(settings: DownloadSettings): Promise<void> {
  const { client, cluster, path } = settings;
  appendFileSync(path, firstLines(cluster, Date.now()));
  const problem = await persist(settings, async () => {
    // A leader that was replaced cannot answer this read.
    await client.read("backup");
    await transfer(settings, client.answeredBy());
  });
  if (problem !== null) throw new BenchFailure(`No leader has delivered the cluster's state (${problem})`);

  const { machines, origin } = readContent(path, statSync(path).size);
  let current = partitionsOf(machines);
  let { patienceMs } = settings;
  for (const { topic, partition, log, title } of partitionsOf(machines)) {
    const failure = await persist({ ...settings, patienceMs }, async (isRepeated) => {
      if (isRepeated) current = await askPartitions(settings);
      const now = current.find((each) => each.log === log);
      // A topic that was deleted meanwhile stays in the backup, without records.
      if (now === undefined) return;
      await transfer(settings, now.leader, { topic, partition, index: origin.index });
    });
    if (failure === null) continue;
    const advice = "Start its boards, or leave it out with --partial.";
    if (!settings.isPartial) throw new BenchFailure(`The partition ${title} is unavailable (${failure}) ${advice}`);
    patienceMs = 0;
  }
  appendFileSync(path, lastLine(path, statSync(path).size), { flush: true });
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
      if (!(error instanceof TransferFailure || error instanceof DefiniteError || error instanceof IndefiniteError))
        throw error;
      truncateSync(path, size);
      if (untilMs !== null && performance.now() >= untilMs) return error.message;
      untilMs ??= performance.now() + patienceMs;
    }
  }
}

async function transfer(
  settings: DownloadSettings,
  board: string | null,
  records?: BackupRequest["records"],
): Promise<void> {
  const { client, path, interruption } = settings;
  if (board === null) throw new TransferFailure("It has no leader.");
  requireUpdated(settings, board);
  const ask = { type: "backup", transfer: randomInt(2 ** 47), ...(records && { records }) } as const;
  const hash = createHash("sha256");
  for (let position = 0, bytesMax = pieceBytes.min; ; ) {
    stopIfRequested(interruption);
    const askedMs = performance.now();
    const { text, sha256 } = objectOr(await client.inquire({ board, ask: { ...ask, position, bytesMax } }));
    const factor = performance.now() - askedMs < pieceMsMax ? 2 : 0.5;
    bytesMax = Math.min(Math.max(factor * bytesMax, pieceBytes.min), pieceBytes.max);
    if (!isText(text)) break;
    appendFileSync(path, text);
    hash.update(text);
    position += text.length;
    if (sha256 === null) continue;
    if (sha256 === hash.digest("hex")) return;
    break;
  }
  throw new TransferFailure(`The data of ${board} was damaged on its way.`);
}

async function askPartitions({ client }: DownloadSettings): Promise<readonly PlacedPartition[]> {
  const outcome = await client.submit({
    kind: "query",
    machine: "topics",
    query: { op: "describe" },
    mode: "linearizable",
  });
  if (outcome.type !== "ok") throw new TransferFailure(outcome.error);
  const host = emptyMachines();
  for (const item of listOr(outcome.result)) host.machines.get("topics")?.restore(item);
  return partitionsOf(host);
}

/** An earlier release would drop the request without a reply. */
function requireUpdated({ client }: DownloadSettings, board: string): void {
  const formats: number[] = [];
  client.onStatus(({ from, online, formatMax = 0 }) => from === board && online && formats.push(formatMax))();
  if (formats.length === 0 || Math.max(...formats) >= backupFormat) return;
  throw new BenchFailure(
    `${board} runs an earlier release, which cannot send a backup. Update it, or stop all boards and copy their data folders.`,
  );
}

/** @throws {BenchFailure} after Ctrl-C */
export function stopIfRequested({ isRequested }: Interruption): void {
  if (isRequested) throw new BenchFailure("Interrupted.");
}
