import { gunzipSync, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { joinBytes, viewOf } from "../../../bytes.ts";
import { checksumOf, fieldAt } from "../../../partitions/batch/header.ts";
import { batchHeaderBytes, readBatchHeader, stampTime, writeBatch } from "../../../partitions/batch/index.ts";
import { batchOf, fetchOf, produceOf, type TestClient, TestCluster, valuesIn } from "../cluster.fixture.ts";
import { errors } from "../codec/index.ts";
import { limits } from "../limits.ts";
import { RecordChecks } from "./record-checks.ts";

const produce = (client: TestClient, batch: Uint8Array) =>
  client.call("produce", produceOf("t", batch)).topics[0]?.partitions[0];
const fetch = (client: TestClient) =>
  client.call("fetch", fetchOf("t"), 12).topics[0]?.partitions[0]?.records ?? new Uint8Array(0);

function clusterWithGzip(): TestCluster {
  const cluster = new TestCluster();
  cluster.decompressors.gzip = (bytes) => gunzipSync(bytes);
  return cluster;
}

function zeros(count: number, bytes: number): Uint8Array {
  return writeBatch(Array.from({ length: count }, () => ({ timestamp: 0, key: null, value: new Uint8Array(bytes) })));
}

/** The same batch with gzip, without the last `lostBytes` of the stream. */
function zipped(plain: Uint8Array, lostBytes = 0): Uint8Array {
  const records = gzipSync(plain.subarray(batchHeaderBytes));
  const batch = joinBytes([plain.subarray(0, batchHeaderBytes), records.subarray(0, records.length - lostBytes)]);
  viewOf(batch).setInt32(fieldAt.length, batch.length - fieldAt.leaderEpoch);
  viewOf(batch).setInt16(fieldAt.attributes, 1);
  viewOf(batch).setUint32(fieldAt.checksum, checksumOf(batch));
  return batch;
}

describe("compressed batches", () => {
  const large = zeros(8, limits.expandedAtOnceBytes / 4);

  test("one that is damaged or expands too far is rejected, and consumers reach the next", () => {
    const client = clusterWithGzip().createTopic("t");
    const huge = zeros(1, limits.expandedBytes);
    const batches = [zipped(batchOf(["x"]), 9), zipped(large, 9), zipped(huge), batchOf(["y"])];
    const answers = batches.map((batch) => produce(client, batch)?.error);
    expect(answers).toEqual([errors.invalidRecord, errors.invalidRecord, errors.messageTooLarge, errors.none]);
    expect(valuesIn(fetch(client))).toEqual(["y"]);
  });

  test("a compacted topic rejects one with a record without a key", () => {
    const client = clusterWithGzip().createTopic("t");
    const configs = [{ name: "cleanup.policy", value: "compact" }];
    client.call("alterConfigs", { resources: [{ type: 2, name: "t", configs }] });
    expect(produce(client, zipped(batchOf(["x"])))?.error).toBe(errors.invalidRecord);
  });

  test.each([-1, 5, 4e12])("the highest timestamp %d is replaced with that of the records", (declared) => {
    const client = clusterWithGzip().createTopic("t");
    const batch = zipped(batchOf(["x", "y"], undefined, 1_700_000_000_000));
    stampTime(batch, declared, false);
    produce(client, batch);
    expect(readBatchHeader(fetch(client))?.maxTimestamp).toBe(1_700_000_000_001);
  });

  test("other clients overtake a large one, but its own producer does not", () => {
    const cluster = clusterWithGzip();
    const client = cluster.createTopic("t");
    const responses = [
      client.send("produce", produceOf("t", zipped(large))),
      client.send("produce", produceOf("t", batchOf(["own"]))),
      cluster.connect(client.board).send("produce", produceOf("t", batchOf(["other"]))),
    ];
    cluster.pass(100);
    expect(responses.map((each) => each()?.topics[0]?.partitions[0]?.baseOffset)).toEqual([1, 9, 0]);
  });

  test("large ones are expanded one at a time, with a rest after each step, and only for open connections", () => {
    const bytes = zipped(large);
    const batch = { bytes, header: readBatchHeader(bytes) ?? expect.unreachable() };
    const events: string[] = [];
    let nowUs = 0;
    const checks = new RecordChecks({
      gzip(_, bytesMax) {
        if (bytesMax < large.length) return null;
        events.push(`expanded at ${nowUs}`);
        nowUs += 50;
        return large.subarray(batchHeaderBytes);
      },
    });
    for (const isClosed of [false, true, false]) {
      checks.check(batch, { isClosed }, ({ kind }) => events.push(`${kind} at ${nowUs}`));
    }
    while (checks.nextWakeUs() < Number.POSITIVE_INFINITY) {
      nowUs = Math.max(nowUs, checks.nextWakeUs());
      checks.run(nowUs);
    }
    expect(events).toEqual(["expanded at 0", "accepted at 100", "expanded at 100", "accepted at 200"]);
  });
});
