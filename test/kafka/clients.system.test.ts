/** Stock clients, unchanged, on a bench of three boards. Most of the time they wait, so the tests run side by side. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { afterAll, beforeAll, describe, type TestContext, test } from "vitest";
import { assignmentPayload } from "../../device/gateway/kafka/codec/index.ts";
import { lacks } from "../parts.fixture.ts";
import { linesOf } from "../zookeeper/programs.fixture.ts";
import { compressionsIn, type EventLog, recordsOf, startEventLog } from "./stock-bench.fixture.ts";
import {
  confluent,
  kafkajs,
  kafkajsAt,
  kafkaPython,
  kcat,
  kcatOptions,
  libraries,
  loadPlatformatic,
  type Member,
  platformatic,
  platformaticOptions,
  type Reader,
  scriptPath,
} from "./stock-clients.fixture.ts";

let log: EventLog;
beforeAll(async () => {
  log = await startEventLog();
});
afterAll(() => log.close());

const readers = [kcat, ...libraries];
const slowly = { interval: 300 };
const keysOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `key-${at}`);
const runKcat = (options: string, lines: readonly string[] = []) =>
  linesOf("kcat", [...kcatOptions(log), ...options.split(" ")], { lines });

/** Starts a consumer that ends with the test at the latest. */
async function start(
  context: TestContext,
  reader: Reader,
  group: string,
  topic = group,
  settings = {},
): Promise<Member> {
  const member = await reader.join(log, group, topic, settings);
  context.onTestFinished(async () => void (await member.close()));
  return member;
}

/** The number of partitions of each member, in ascending order; `null` during a rebalance. */
async function sharesIn(group: string): Promise<readonly number[] | null> {
  const [described] = (await log.admin.describeGroups([group])).groups;
  if (described?.state !== "Stable") return null;
  const assigned = described.members.map(({ memberAssignment }) => assignmentPayload.decode(memberAssignment)?.topics);
  return assigned.map((topics = []) => topics.flatMap(({ partitions }) => partitions).length).sort();
}

describe.concurrent("records", () => {
  test.for(libraries)("$name writes in each compression, and finds records by time", async (library, context) => {
    const { expect, skip } = context;
    skip(library.isMissing);
    const topic = await log.createTopic(library.name);
    const sent = recordsOf(keysOf(4 * library.compressions.length)).map((record, at) => {
      return { ...record, ...[{}, { key: null }, { value: null }, { headers: {} }][at % 4] };
    });
    for (const [at, compression] of library.compressions.entries()) {
      await library.write(log, topic, sent.slice(4 * at, 4 * at + 4), { compression, idempotent: at % 2 === 1 });
      // With `acks=1`, the default of two libraries, a write ends before searches see it.
      await expect.poll(() => log.admin.fetchTopicOffsets(topic), slowly).toMatchObject([{ high: `${4 * at + 4}` }]);
      expect(await library.find(log, topic, (sent[4 * at + 2]?.timestamp ?? 0) - 1)).toBe(4 * at + 2);
    }
    expect(await compressionsIn(log, topic)).toEqual(new Set(library.compressions));
    sent.push(...recordsOf([null]).map((record) => ({ ...record, value: "x".repeat(999_000) })));
    await library.write(log, topic, sent.slice(-1));
    const { records } = await start(context, library, topic);
    await expect.poll(() => records.length).toBe(sent.length);
    expect(records).toEqual(sent.map((record, offset) => ({ ...record, partition: 0, offset })));
  });

  test.skipIf(kcat.isMissing)("kcat creates a topic by writing to it, in each compression", async ({ expect }) => {
    const topic = `new-${Date.now()}`;
    const value = "value-".repeat(50);
    for (const kind of kcat.compressions) await runKcat(`-P -t ${topic} -z ${kind} -K: -H h=1`, [`${kind}:${value}`]);
    expect(await compressionsIn(log, topic)).toEqual(new Set(kcat.compressions));
    expect(await runKcat(`-C -e -t ${topic} -f %k,%h,%s\\n`)).toEqual(
      kcat.compressions.map((kind) => `${kind},h=1,${value}`),
    );
    expect(await kcat.find(log, topic, 1)).toBe(0);
    expect((await runKcat(`-L -t ${topic}`)).join("\n")).toMatch(/with 1 partitions:\n.* replicas: \d,\d,\d, /);
    const resources = [{ type: 2, name: topic, configNames: ["min.insync.replicas"] }];
    const described = await log.admin.describeConfigs({ resources, includeSynonyms: false });
    expect(described.resources[0]?.configEntries).toMatchObject([{ configValue: "2" }]);
    await expect(runKcat(`-P -t ${topic} -X message.max.bytes=2000000`, ["x".repeat(1_100_000)])).rejects.toThrow(
      "Broker: Message size too large",
    );
  });

  test.for(libraries.filter(({ transact }) => transact))(
    "$name is refused a transaction",
    async (library, { expect, skip }) => {
      skip(library.isMissing);
      const error = await library.transact?.(log).catch((reason: unknown) => reason);
      expect(inspect(error, { depth: 6 })).toMatch(
        /does not support transactions|Transactional Id authorization failed/,
      );
    },
  );

  test.for(readers)("$name reads a compacted topic", async (reader, context) => {
    const { expect, skip } = context;
    skip(reader.isMissing || confluent.isMissing);
    const topic = await log.createTopic("compacted", 1, {
      "cleanup.policy": "compact",
      "segment.bytes": "100",
      "min.cleanable.dirty.ratio": "0.01",
      "delete.retention.ms": "100",
    });
    const compression = kcat.compressions[readers.length - 1 - readers.indexOf(reader)] ?? "none";
    const tombstone = recordsOf(["deleted"]).map((record) => ({ ...record, value: null }));
    for (const records of [recordsOf(["a", "b"]), recordsOf(["a", "deleted", "b"]), tombstone, recordsOf(["b"])]) {
      await confluent.write(log, topic, records, { compression, idempotent: true });
    }
    await expect.poll(() => runKcat(`-C -e -t ${topic} -f %o\\n`), slowly).toEqual(["2", "6"]);
    const { records } = await start(context, reader, topic);
    await expect.poll(() => records.map(({ offset, key }) => `${offset} ${key}`)).toEqual(["2 a", "6 b"]);
  });

  test.for([
    [{ "retention.ms": "500" }, "4"],
    [{ "retention.bytes": "500", "segment.bytes": "100" }, "2"],
  ] as const)("retention with %j moves the start to %s", async ([settings, low], { expect }) => {
    const topic = await log.createTopic("retained", 1, settings);
    for (const keys of [keysOf(2), keysOf(2)]) await kafkajs.write(log, topic, recordsOf(keys));
    await expect.poll(() => log.admin.fetchTopicOffsets(topic), slowly).toMatchObject([{ low, high: "4" }]);
  });
});

describe.concurrent("groups", () => {
  const cooperative = { "partition.assignment.strategy": "cooperative-sticky" };

  test.for([
    // The first one assigns. The others cannot parse the subscription that `@platformatic/kafka` 1.35 writes.
    { title: "four different clients", members: [platformatic, kcat, confluent, kafkaPython], settings: {} },
    { title: "two of kafkajs", members: [kafkajs, kafkajs], settings: {} },
    { title: "two cooperative members", members: [confluent, kcat], settings: cooperative },
  ])("$title share the partitions, and the first takes over at the committed offsets", async (row, context) => {
    const { expect, skip } = context;
    skip(row.members.some(({ isMissing }) => isMissing));
    const topic = await log.createTopic("shared", 4);
    const enter = (reader: Reader) => start(context, reader, topic, topic, row.settings);
    const first = await enter(row.members[0] ?? kcat);
    await expect.poll(() => sharesIn(topic), slowly).toEqual([4]);
    const others = await Promise.all(row.members.slice(1).map(enter));
    await expect.poll(() => sharesIn(topic), slowly).toEqual(row.members.map(() => 4 / row.members.length));
    // A fetch from before the rebalance may still deliver records of partitions that its member has lost.
    const haveAllBegun = async (): Promise<boolean> => {
      await kafkajs.write(log, topic, recordsOf([null, null, null, null]));
      return [first, ...others].every(({ records }) => records.length > 0);
    };
    await expect.poll(haveAllBegun, slowly).toBe(true);
    const read = () => [first, ...others].flatMap(({ records }) => records.flatMap(({ key }) => key ?? [])).sort();
    const keys = keysOf(80);
    await kafkajs.write(log, topic, recordsOf(keys.slice(0, 40)));
    await expect.poll(() => read().length).toBe(40);
    await Promise.all(others.map((member) => member.close()));
    await expect.poll(() => sharesIn(topic), slowly).toEqual([4]);
    await kafkajs.write(log, topic, recordsOf(keys.slice(40)));
    await expect.poll(() => new Set(read())).toEqual(new Set(keys));
    // Such a fetch may also repeat new records, but none from before the committed offsets.
    expect(read().filter((key) => keys.indexOf(key) < 40)).toHaveLength(40);
  });

  test.skipIf(confluent.isMissing)("a static member with a pattern returns to its partitions", async (context) => {
    const { expect } = context;
    const topics = [await log.createTopic("static"), await log.createTopic("static")];
    const group = topics.join();
    const enter = (id: string) =>
      start(context, confluent, group, `^(${topics.join("|")})$`, { "group.instance.id": id });
    for (const topic of topics) await kafkajs.write(log, topic, recordsOf(["before"]));
    const first = await enter("one");
    await expect.poll(() => first.records.length).toBe(2);
    await first.close();
    expect(await sharesIn(group)).toEqual([2]);
    for (const topic of topics) await kafkajs.write(log, topic, recordsOf(["after"]));
    const second = await enter("one");
    await expect.poll(() => second.records.map(({ key }) => key)).toEqual(["after", "after"]);
    expect(await sharesIn(group)).toEqual([2]);
  });

  test.skipIf(lacks("rsyslogd"))("rsyslog sends its messages through a topic to itself", async (context) => {
    const topic = await log.createTopic("syslog");
    const folder = mkdtempSync(join(log.local.runFolder, "rsyslog-"));
    const [input, output, settings] = [join(folder, "input"), join(folder, "output"), join(folder, "rsyslog.conf")];
    const place = `broker=${JSON.stringify(log.servers)} topic="${topic}"`;
    const text = `${keysOf(1_000).join("\n")}\n`;
    writeFileSync(input, text);
    writeFileSync(
      settings,
      `global(workDirectory="${folder}") module(load="imfile") module(load="imkafka") module(load="omkafka")
      template(name="bare" type="string" string="%rawmsg%") template(name="line" type="string" string="%rawmsg%\\n")
      ruleset(name="send") { action(type="omkafka" ${place} template="bare") }
      ruleset(name="store") { action(type="omfile" file="${output}" template="line") }
      input(type="imfile" file="${input}" tag="test" ruleset="send")
      input(type="imkafka" ${place} consumergroup="${topic}" confParam=["auto.offset.reset=earliest"] ruleset="store")`,
    );
    const daemon = spawn("rsyslogd", ["-n", "-iNONE", "-f", settings], { stdio: "inherit" });
    const closed = once(daemon, "close");
    context.onTestFinished(async () => void (daemon.kill("SIGKILL") && (await closed)));
    await context.expect.poll(() => existsSync(output) && readFileSync(output, "utf8"), slowly).toBe(text);
  });
});

describe.concurrent("administration", () => {
  test.for([confluent, kafkaPython])("$name", async ({ name, isMissing }, { expect, skip }) => {
    skip(isMissing);
    expect(await linesOf("/usr/bin/python3", [scriptPath("administration.py"), name, log.servers.join()])).toEqual([
      "ok",
    ]);
  });

  test("kafkajs", async ({ expect, onTestFinished }) => {
    // A client that is used while it deletes a topic may keep asking for that topic, and then fails all requests.
    const admin = kafkajsAt(log).admin();
    onTestFinished(() => admin.disconnect());
    await admin.connect();
    const topic = await log.createTopic("kafkajs");
    const resource = { type: 2, name: topic };
    await kafkajs.write(log, topic, recordsOf(keysOf(5)));
    expect(await admin.fetchTopicOffsets(topic)).toMatchObject([{ low: "0", high: "5" }]);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: "3" }] });
    await admin.resetOffsets({ groupId: topic, topic, earliest: true });
    expect(await admin.fetchOffsets({ groupId: topic, topics: [topic], resolveOffsets: true })).toMatchObject([
      { partitions: [{ offset: "3" }] },
    ]);
    expect((await admin.listGroups()).groups.map(({ groupId }) => groupId)).toContain(topic);
    expect(await admin.deleteGroups([topic])).toMatchObject([{ errorCode: 0 }]);
    await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
    const configEntries = [{ name: "segment.ms", value: "5000" }];
    await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries }] });
    const described = await admin.describeConfigs({ includeSynonyms: true, resources: [resource] });
    expect(described.resources[0]?.configEntries.filter(({ isDefault }) => !isDefault)).toMatchObject([
      { configName: "segment.ms", configValue: "5000" },
    ]);
    await expect(admin.listPartitionReassignments({})).rejects.toThrow("does not support");
    await admin.deleteTopics({ topics: [topic] });
    await expect.poll(() => admin.listTopics(), slowly).not.toContain(topic);
  });

  test("@platformatic/kafka", async ({ expect, onTestFinished }) => {
    const { Admin } = await loadPlatformatic();
    const admin = new Admin(platformaticOptions(log));
    onTestFinished(() => admin.close());
    const name = `platformatic-${Date.now()}`;
    const resource = { resourceType: 2, resourceName: name } as const;
    expect(await admin.createTopics({ topics: [name] })).toMatchObject([{ name, partitions: 1, replicas: 3 }]);
    await platformatic.write(log, name, recordsOf(keysOf(5)), { compression: "none", idempotent: true });
    const deleted = await admin.deleteRecords({ topics: [{ name, partitions: [{ partition: 0, offset: 3n }] }] });
    expect(deleted).toMatchObject([{ partitions: [{ lowWatermark: 3n }] }]);
    await admin.createPartitions({ topics: [{ name, count: 2, assignments: null }] });
    await admin.alterConfigs({ resources: [{ ...resource, configs: [{ name: "segment.ms", value: "5000" }] }] });
    const configs = [{ name: "retention.ms", configOperation: 0, value: "-1" } as const];
    await admin.incrementalAlterConfigs({ resources: [{ ...resource, configs }] });
    const resources = [{ ...resource, configurationKeys: ["retention.ms", "segment.ms"] }];
    await expect
      .poll(() => admin.describeConfigs({ resources }), slowly)
      .toMatchObject([{ configs: [{ value: "-1" }, { value: "5000" }] }]);
    const topics = [{ name, partitionOffsets: [{ partition: 0, offset: 4n }] }];
    await admin.alterConsumerGroupOffsets({ groupId: name, topics });
    expect(await admin.listConsumerGroupOffsets({ groups: [name] })).toMatchObject([
      { topics: [{ partitions: [{ committedOffset: 4n }] }] },
    ]);
    expect((await admin.listGroups()).has(name)).toBe(true);
    expect((await admin.describeGroups({ groups: [name] })).get(name)?.members.size).toBe(0);
    await admin.deleteGroups({ groups: [name] });
    await admin.deleteTopics({ topics: [name] });
    await expect.poll(() => admin.listTopics(), slowly).not.toContain(name);
  });
});
