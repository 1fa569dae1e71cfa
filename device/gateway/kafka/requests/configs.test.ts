import { expect, test } from "vitest";
import { batchesIn, hasValidChecksum, stampTime, writeBatch } from "../../../partitions/batch/index.ts";
import { encodeUtf8 } from "../../../utf8.ts";
import { batchOf, fetchOf, produceOf, TestCluster, valuesIn } from "../cluster.fixture.ts";
import { errors } from "../codec/index.ts";

const resource = { type: 2, name: "t" };
const startMs = 1_700_000_000_000;

/** A cluster with one topic of these settings, and a client of its leader. */
function topicWith(settings: Readonly<Record<string, string>>) {
  const cluster = new TestCluster();
  const client = cluster.createTopic("t");
  const amend = (name: string, operation: number, value: string | null = null) =>
    client.call("incrementalAlterConfigs", { resources: [{ ...resource, configs: [{ name, operation, value }] }] })
      .resources[0];
  for (const [name, value] of Object.entries(settings)) expect(amend(name, 0, value)).toMatchObject({ error: 0 });
  const produce = (batch: Uint8Array) => client.call("produce", produceOf("t", batch)).topics[0]?.partitions[0];
  const fetch = (fetchOffset = 0) =>
    client.call("fetch", fetchOf("t", { fetchOffset }), 12).topics[0]?.partitions[0]?.records ?? new Uint8Array(0);
  const described = () => client.call("describeConfigs", { resources: [resource] }).resources[0]?.configs ?? [];
  const changed = () => described().flatMap(({ name, value, source }) => (source === 1 ? `${name}=${value}` : []));
  return { cluster, client, amend, produce, fetch, described, changed };
}

function keyed(key: string, value: string | null, timestamp = startMs): Uint8Array {
  return writeBatch([{ timestamp, key: encodeUtf8(key), value: value === null ? null : encodeUtf8(value) }]);
}

test("an incremental change sets, extends, reduces or restores one setting, and keeps the others", () => {
  const { amend, changed } = topicWith({ "retention.ms": "5000", "min.cleanable.dirty.ratio": "1.0E-2" });
  amend("cleanup.policy", 2, "compact");
  expect(changed()).toEqual(["cleanup.policy=delete,compact", "min.cleanable.dirty.ratio=1.0E-2", "retention.ms=5000"]);
  amend("cleanup.policy", 3, "delete");
  amend("retention.ms", 1);
  expect(changed()).toEqual(["cleanup.policy=compact", "min.cleanable.dirty.ratio=1.0E-2"]);
});

test.each([
  ["retention.ms", 2, "1", "Only cleanup.policy is a list"],
  ["retention.ms", 0, "60.000", "retention.ms must be a whole number"],
  ["retention.ms", 0, "1.5", "retention.ms must be a whole number"],
  ["cleanup.policy", 3, "delete", 'cleanup.policy must be "delete"'],
  ["min.cleanable.dirty.ratio", 0, "2", "from 0 to 1"],
  ["message.timestamp.type", 0, "true", "CreateTime or LogAppendTime"],
  ["remote.storage.enable", 0, "true", "can only be false"],
  ["flush.ms", 0, "1".repeat(1_001), "1000 characters"],
])("%s with operation %i is refused (%#)", (name, operation, value, words) => {
  const { amend, changed } = topicWith({});
  const refusal = { error: errors.invalidConfig, message: expect.stringContaining(words) };
  expect([amend(name, operation, value), changed()]).toMatchObject([refusal, []]);
});

test("a setting that only tunes Kafka's storage is accepted with a warning", () => {
  const { cluster } = topicWith({ "compression.type": "lz4" });
  expect(cluster.warnings).toEqual([expect.stringContaining("has no effect")]);
});

test.each([
  ["cleanup.policy", "delete"],
  ["compression.type", "lz4"],
  ["flush.messages", "1000"],
  ["message.timestamp.type", "CreateTime"],
  ["remote.storage.enable", "false"],
  ["retention.ms", "9007199254740993"],
  ["segment.jitter.ms", "5"],
])("%s=%s reads back as it was written, until it is restored or replaced", (name, value) => {
  const { client, amend, changed } = topicWith({ [name]: value });
  expect(changed()).toEqual([`${name}=${value}`]);
  amend(name, 1);
  expect(changed()).toEqual([]);
  amend(name, 0, value);
  client.call("alterConfigs", { resources: [{ ...resource, configs: [] }] });
  expect(changed()).toEqual([]);
});

test("a change in format 3 outdates what a client has declared", () => {
  const { cluster, amend, changed } = topicWith({ "flush.messages": "1000", "retention.ms": "5" });
  cluster.omittedFields = ["declared"];
  amend("flush.messages", 1);
  amend("retention.ms", 0, "7");
  expect([changed(), cluster.log.at(-1)]).toEqual([["retention.ms=7"], expect.not.stringContaining("declared")]);
});

test("all settings can be written back as they are described", () => {
  const { client, described } = topicWith({ "message.timestamp.type": "LogAppendTime", "flush.messages": "9" });
  const configs = described();
  const { resources } = client.call("alterConfigs", { resources: [{ ...resource, configs }] });
  expect([resources[0]?.error, described()]).toEqual([
    errors.none,
    configs.map((each) => ({ ...each, source: 1, isReadOnly: false })),
  ]);
});

test("with LogAppendTime, a batch gets the leader's time", () => {
  const { produce, fetch } = topicWith({ "message.timestamp.type": "LogAppendTime" });
  const maxTimestamp = produce(batchOf(["x"], undefined, 5))?.logAppendTimeMs;
  expect(maxTimestamp).toBeGreaterThan(startMs);
  expect([...batchesIn(fetch())]).toMatchObject([{ header: { hasLogAppendTime: true, maxTimestamp } }]);
  expect(hasValidChecksum(fetch())).toBe(true);
});

test("records are found by time even if their batch states no highest timestamp", () => {
  const { client, produce } = topicWith({});
  const batch = batchOf(["x", "y"]);
  stampTime(batch, -1, false);
  produce(batch);
  const topics = [{ name: "t", partitions: [{ partition: 0, timestamp: startMs + 1 }] }];
  expect(client.call("listOffsets", { topics }).topics[0]?.partitions[0]?.offset).toBe(1);
});

test("a compacted topic rejects a record without a key", () => {
  expect(topicWith({ "cleanup.policy": "compact" }).produce(batchOf(["x"]))?.error).toBe(errors.invalidRecord);
});

test.each([
  [{ "segment.ms": "100" }, true],
  [{ "segment.ms": "100", "min.cleanable.dirty.ratio": "0.01" }, false],
  [{ "max.compaction.lag.ms": "100" }, false],
])("with %j, a value outlasts a small update of a compacted topic: %s", (settings, isKept) => {
  const { cluster, produce, fetch } = topicWith({ "cleanup.policy": "compact", ...settings });
  for (const batch of [keyed("large", "x".repeat(1_000)), keyed("k", "old")]) produce(batch);
  cluster.pass(4_000);
  produce(keyed("k", "new"));
  cluster.pass(4_000);
  expect(valuesIn(fetch(1)).includes("old")).toBe(isKept);
});

test("compaction keeps all records until min.compaction.lag.ms has passed", () => {
  const settings = { "cleanup.policy": "compact", "segment.ms": "100", "min.compaction.lag.ms": "8000" };
  const { cluster, produce, fetch } = topicWith(settings);
  for (const value of ["old", "new"]) produce(keyed("k", value));
  cluster.pass(5_000);
  expect(valuesIn(fetch())).toEqual(["old", "new"]);
  cluster.pass(5_000);
  expect(valuesIn(fetch())).toEqual(["new"]);
});

test("after compaction, each fetch below the end returns a record", () => {
  const settings = { "segment.bytes": "1", "min.cleanable.dirty.ratio": "0", "delete.retention.ms": "0" };
  const { cluster, produce, fetch } = topicWith({ "cleanup.policy": "compact", ...settings });
  for (const batch of [keyed("a", "old"), keyed("a", "new"), keyed("b", null), keyed("c", null)]) produce(batch);
  cluster.pass(6_000);
  const firstWithRecords = (offset: number) => [...batchesIn(fetch(offset))].find(({ header }) => header.recordCount);
  expect([0, 1, 2, 3].map((offset) => firstWithRecords(offset)?.header.baseOffset)).toEqual([1, 1, 3, 3]);
});
