/** The lines of a backup with the records of one partition, from its leader. */

import { endOf, readFrom } from "../../backup/event-log-records.ts";
import type { Gateway } from "../../gateway/gateway.ts";
import { KafkaGateway } from "../../gateway/kafka/gateway.ts";
import { nameOf } from "../../partitions/replication/replica.ts";
import type { Replica } from "../../replica/replica.ts";
import type { BackupRequest } from "../../transport/envelope.ts";
import { finishTask } from "../disk/finish-task.ts";

/** Reads to the end of the log, since `acks=1` acknowledges records above the high watermark. Throws unless it leads throughout. */
export async function* partitionLines(
  replica: Replica,
  gateways: readonly Gateway[],
  at: NonNullable<BackupRequest["records"]>,
): AsyncGenerator<string, void> {
  const replicas = gateways.find((gateway) => gateway instanceof KafkaGateway)?.replicas;
  const ledEpoch = (): number | null => {
    const state = replicas?.partitions.describe(at);
    return state?.role === "leader" ? state.leaderEpoch : null;
  };
  const epoch = ledEpoch();
  const log = replicas?.logs.all.get(nameOf(at.topic, at.partition));
  // With older metadata than the backup's, the board may have been replaced before the backup began.
  if (log === undefined || epoch === null || replica.status.appliedIndex < at.index) throw new Error(notLeader);
  let { startOffset: offset, endOffset } = log;
  do {
    // Compaction may remove a record in favour of one beyond the first end.
    if (log.settings.compacts) endOffset = log.endOffset;
    const records = await finishTask(readFrom(log, offset));
    if (ledEpoch() !== epoch) throw new Error(notLeader);
    if (records === null) throw new Error(`The records at offset ${offset} cannot be read. Check the board's card.`);
    yield JSON.stringify({ ...records, batches: Buffer.from(records.batches).toString("base64") });
    if (records.batches.length === 0) return;
    offset = endOf(records);
  } while (offset < endOffset);
}

const notLeader = "The board does not lead the partition.";
