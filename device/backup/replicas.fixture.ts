/** For tests: the replicas of a topic "orders" on disks in memory, and damage to them. */

import type { Json } from "../json.ts";
import { encodeCommand } from "../machine/log-command.ts";
import { batchesIn, stampBatch, writeBatch } from "../partitions/batch/index.ts";
import { prefixBytes } from "../partitions/log/frames.ts";
import { defaultLogSettings, type Logs, openLogs } from "../partitions/log/index.ts";
import { withIdentity } from "../partitions/log/log-disk.ts";
import { findSegments } from "../partitions/log/names.ts";
import { encodeOwner, ownerFile } from "../storage/owner-file.ts";
import { wait } from "../storage/task.ts";
import type { Backup } from "./backup.ts";
import { emptyDisks, finish, machines } from "./directories.fixture.ts";

/** The boards, which are all in sync. */
export const boards = ["x", "y", "z"];

/** The log of the first partition. */
export const log = "5-0";

/** A state with the topic, and with a group that has consumed its first partition up to an offset. */
export function stateWithTopic(partitions = 1, consumedOffset = 0) {
  const host = machines();
  let index = 1;
  host.apply(index, encodeCommand({ kind: "register", client: "c", timeMs: 1 }));
  const apply = (machine: string, command: Json) => {
    index += 1;
    const entry = { client: "c", session: 1, request: index, firstPending: 0, machine, command, timeMs: 1 };
    host.apply(index, encodeCommand({ kind: "command", ...entry }));
  };
  const registration = { epoch: 0, boot: "1", disk: "1", timeoutMs: 1_000, damaged: [], members: boards };
  for (const board of boards) apply("topics", { op: "register", board, ...registration });
  apply("topics", { op: "create", name: "orders", partitions, replicas: 3, settings: {} });
  apply("groups", { op: "claim" });
  const topics = [{ id: 5, name: "orders", offsets: [[0, consumedOffset, 0, ""]] }];
  apply("groups", { op: "write", epoch: 6, steps: [{ op: "commit", group: "g", generation: -1, member: "", topics }] });
  return host;
}

function batchAt(offset: number, epoch: number): Uint8Array {
  const batch = writeBatch(Array(10).fill({ timestamp: 1, key: null, value: new Uint8Array(8).fill(2) }));
  stampBatch(batch, offset, epoch);
  return batch;
}

/** The size of each batch in a file. */
export const frameBytes = prefixBytes + batchAt(0, 0).length;

/** A replica with a batch of ten records for each digit, which is its epoch. "-" is a gap. A segment holds four batches. */
export function replicaOf(epochs: string, names = [log]) {
  const { records: memory } = emptyDisks();
  const disk = withIdentity(memory, () => "abc");
  memory.files.set(ownerFile, encodeOwner("member", "1"));
  const open = () => finish(wait<Logs>((done) => openLogs(disk, {}, done)));
  const logs = open();
  for (const name of names) {
    logs.log(name).settings = { ...defaultLogSettings, segmentBytes: 4 * frameBytes };
    for (const [place, epoch] of [...epochs].entries()) {
      if (epoch !== "-") logs.log(name).append(batchAt(10 * place, Number(epoch)));
    }
  }
  logs.flush();
  memory.settle();
  const files = [...memory.files.keys()].sort();
  const segments = files.filter((file) => file.endsWith(".batches"));
  return {
    memory,
    disk,
    segments,
    /** Opened again, so that no batch is in memory. */
    logs: open(),
    /** Opens the logs again, which repairs them. */
    restart() {
      this.logs = open();
      return this;
    },
    /** Continues the log, and does its periodic work. */
    append(more: string) {
      const own = this.logs.log(log);
      for (const epoch of more) own.append(batchAt(own.endOffset, Number(epoch)));
      this.logs.flush();
      memory.settle();
      own.maintain({ nowMs: 0, highWatermark: 0, isLeader: false, neededOffset: 0 });
      memory.settle();
      return this;
    },
    /** Flips a bit in the frame of a stored batch, by default in its records. */
    flip(batch: number, at = frameBytes - 3) {
      memory.files.get(segments[batch >> 2])[(batch % 4) * frameBytes + at] ^= 1;
      return this;
    },
    /** Removes a segment with its index. */
    lose(segment: number) {
      const { baseOffset } = findSegments(files)[segment];
      for (const file of files) if (findSegments([file])[0]?.baseOffset === baseOffset) memory.files.delete(file);
      return this;
    },
    /** Saves a high watermark. */
    commit(highWatermark: number) {
      logs.log(log).maintain({ nowMs: 0, highWatermark, isLeader: false, neededOffset: 0 });
      logs.checkpoint(0);
      memory.settle();
      return this;
    },
  };
}

/** The first partition of a backup in the notation of `replicaOf`, followed by its losses. */
export function summaryOf({ readRecords, losses }: Pick<Backup, "readRecords" | "losses">): string {
  let text = "";
  finish(
    readRecords(function* (records) {
      for (const { header } of records.log === log ? batchesIn(records.batches) : []) {
        text = text.padEnd(header.baseOffset / 10, "-") + header.leaderEpoch;
      }
      yield* [];
    }),
  );
  return [text, ...losses.map(({ fromOffset, endOffset }) => `${fromOffset}..${endOffset ?? ""}`)].join(" ").trim();
}
