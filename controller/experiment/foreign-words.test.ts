import { describe, expect, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { parseExperiment } from "./experiment.ts";

const experiment = (text: string) => parseExperiment(`duration: 2s\n${text}`, "mine.yaml");
const bench = (text: string) => parseBench(`boards: 3\n${text}`, "bench.yaml");

describe("the word of another system gets a message with ours", () => {
  test.each([
    ["workload: { kind: kafka, acks: 1 }", 'write "kind: event-log"'],
    ["workload: { kind: Redis }", 'Did you mean "cache"?'],
    ["workload: kafka", 'Did you mean "{ kind: event-log }"?'],
    ["workload: event-log", 'Did you mean "{ kind: event-log }"?'],
    ["workload: { acks: all }", 'write "kind: event-log"'],
    ["workload: { kind: event-log, acks: -1 }", 'Did you mean "all"?'],
    ["workload: { kind: event-log, min.insync.replicas: 2 }", 'Did you mean "minIsr"?'],
    ["workload: { kind: event-log, REPLICATION_FACTOR: 2 }", 'Did you mean "replicas"?'],
    ["workload: { kind: event-log, session: 2s }", 'Did you mean "consumerSession"?'],
    ["workload: { kind: cache, maxmemory: 100mb }", 'Write "protocols: { redis: { maxmemoryMegabytes: … } }"'],
    ["protocols: { redis: { mode: majority } }", '"kind: cache"'],
    ["workload: { kind: event-log }\nprotocols: { kafka: { replicas: 1 } }", 'write it under "workload"'],
    ["raft: { replication: KRaft }", 'Did you mean "pull"?'],
    ["raft.replication: pull", 'Write "raft: { replication: … }"'],
  ])("in an experiment: %s", (text, advice) => {
    expect(() => experiment(text)).toThrow(advice);
  });

  test.each([
    ["redis: true", 'Write "protocols: { redis: … }"'],
    ["protocols: { cache: true }", 'Did you mean "redis"?'],
    ["protocols: { redis: { maxmemory-policy: allkeys-lru } }", 'Did you mean "eviction"?'],
    ["protocols: { redis: { mode: async } }", 'Did you mean "best-effort"?'],
    [
      "protocols: { kafka: { min.insync.replicas: 2 } }",
      /adrift topics create TOPIC --config.*"minIsr" under "workload"/,
    ],
  ])("in a bench: %s", (text, advice) => {
    expect(() => bench(text)).toThrow(advice);
  });
});

describe("a dot that may separate thousands", () => {
  test.each([
    ["seed: 1.000", /mine.yaml:2:7: `seed`: .* Write 1000 or 1\./],
    ['raft: { trailingEntries: "10.000" }', "Write 10000 or 10."],
    ["workload: { operationsPerSecond: 1.500 }", "Write 1500 or 1.5."],
    ["workload: { operationsPerSecond: 3.333 }", "Write 3333 or 3.3330."],
    ["workload: { timeout: 10.000 s }", "Write 10000s or 10s."],
    ["workload: { retryAfter: 1.500ms }", "Write 1500ms or 1.5ms."],
    ["expect: [available within 2.000 ms of heal]", "Write 2000ms or 2ms."],
  ])("is refused in %s, unless a stored run has it", (text, advice) => {
    expect(() => experiment(text)).toThrow(advice);
    expect(parseExperiment(`duration: 2s\n${text}`, "mine.yaml", { isStored: true }).durationUs).toBe(2_000_000);
  });

  test("is refused in a bench, also with a unit", () => {
    expect(() => bench("protocols: { redis: { lagMax: 1.000 } }")).toThrow("`lagMax`: The dot in 1.000");
    expect(() => bench("quotaMegabytes: 1.000 MB")).toThrow("Write 1000mb or 1mb.");
    expect(() => bench("protocols: { redis: { lagMax: 1,000 } }")).toThrow("a comma ends a value");
  });

  test("is a decimal point in a percentage, and in the times that Adrift writes", () => {
    const { faults, workload } = experiment(`workload: { operationsPerSecond: 0.125 }
faults: [{ fault: noise, lossPercent: 1.000, delayMax: 1.234ms, at: 1.234s, for: 0.500s, every: 1.500s }]`);
    expect(workload.operationsPerSecond).toBe(0.125);
    expect(faults).toMatchObject([
      { fault: { lossPpm: 10_000, delayUsMax: 1_234 }, schedule: { firstUs: 1_234_000, everyUs: 1_500_000 } },
    ]);
  });
});
