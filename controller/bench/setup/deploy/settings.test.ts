import { expect, test } from "vitest";
import { parse } from "yaml";
import { parseBench } from "../../../../hardware/bench.ts";
import { changedKeys, whyNotChange, withSettingsOf } from "./settings.ts";

const benchWith = (protocols: string) => parseBench(`boards: 3\nprotocols: { ${protocols} }`, "bench.yaml");
const card = "# Changed by hand.\nboard: pi-1\nkeys: { authority: a.pem }\nzookeeper: null\nlogLevel: debug\n";
const open = "board: pi-1\nzookeeper: { host: 192.168.7.11, port: 2181, linearizableReads: false }\n";

test("given a board with keys, when a port is enabled, then it listens on all interfaces, and the rest of its file stays", () => {
  const text = withSettingsOf(benchWith("zookeeper: { linearizableReads: true }"), card);
  expect(text).toMatch(/^# Changed by hand\.\n/);
  const zookeeper = { host: "0.0.0.0", port: 2181, linearizableReads: true };
  expect(parse(text)).toEqual({ ...parse(card), zookeeper });
});

test.each(["", "keys: null\n"])("given a board without keys, then a new port listens on loopback only", (keys) => {
  expect(parse(withSettingsOf(benchWith("zookeeper: true"), `board: pi-1\n${keys}`)).zookeeper.host).toBe("127.0.0.1");
});

test("given a bench that names its replication, then pull is written, and push leaves no key for older versions to refuse", () => {
  const benchOf = (kind: string) => parseBench(`boards: 3\nraft: { replication: ${kind} }`, "bench.yaml");
  const pulling = withSettingsOf(benchOf("pull"), card);
  expect(parse(pulling).raft).toEqual({ replication: "pull" });
  expect(withSettingsOf(benchWith(""), pulling)).toBe(pulling);
  expect(parse(withSettingsOf(benchOf("push"), pulling)).raft).toEqual({});
  expect(withSettingsOf(benchOf("push"), card)).toBe(card);
});

test("given an open port, then it keeps its host when it moves, and only false closes it", () => {
  const moved = parse(withSettingsOf(benchWith("zookeeper: { port: 2200 }"), open));
  expect(moved.zookeeper).toMatchObject({ host: "192.168.7.11", port: 2200 });
  expect(withSettingsOf(benchWith("zookeeper: false"), open)).toBe("board: pi-1\n");
  expect(withSettingsOf(benchWith(""), open)).toBe(open);
});

test("given a file that has the bench's ports, then its text stays, so that the board need not restart", () => {
  expect(withSettingsOf(benchWith("zookeeper: true"), open)).toBe(open);
  expect(withSettingsOf(benchWith("zookeeper: false"), card)).toBe(card);
});

test("given a file that is not YAML, then it is not replaced", () => {
  expect(() => withSettingsOf(benchWith("zookeeper: true"), "board: [")).toThrow(/board.yaml cannot be read/);
});

test("given another timing and quota, then the board gets them; a quota that the bench does not name stays", () => {
  const bench = parseBench("boards: 3\ntiming: sd-card\nquotaMegabytes: 128", "bench.yaml");
  const text = withSettingsOf(bench, card);
  expect(parse(text)).toMatchObject({ timing: { electionMinMs: 1_000, batchMs: 0 }, quotaMegabytes: 128 });
  expect(changedKeys(card, text)).toEqual(["timing", "quotaMegabytes"]);
  expect(withSettingsOf(bench, text)).toBe(text);
  expect(parse(withSettingsOf(benchWith(""), text))).toMatchObject({
    timing: { electionMinMs: 300 },
    quotaMegabytes: 128,
  });
});

test.each([
  [
    "quotaMegabytes: 16",
    "protocols: { redis: { maxmemoryMegabytes: 100 } }",
    /would not start.*does not fit into the quota/,
  ],
  ["raft: { leaseReads: true }", "timing: sd-card", /cannot change while it has "leaseReads"/],
  ["raft: { leaseReads: true }", "quotaMegabytes: 128", /^null$/],
])("given a board with %s and a bench with %s, then the obstacle is %s", (own, wanted, obstacle) => {
  const text = `board: pi-1\nboards: [{ name: pi-1, inbox: b }]\nbrokers: [{ name: b, url: "mqtt://127.0.0.1" }]\n${own}\n`;
  const next = withSettingsOf(parseBench(`boards: 1\n${wanted}`, "bench.yaml"), text);
  expect(String(whyNotChange(text, next))).toMatch(obstacle);
});
