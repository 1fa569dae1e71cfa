import { describe, expect, test } from "vitest";
import { type TestBoard, TestCluster } from "../cluster.fixture.ts";
import { ok } from "../resp/index.ts";

const weekMs = 604_800_000;

function wallMsOf({ nowUs }: TestCluster, { clockOffsetMs }: TestBoard): number {
  return 1_700_000_000_000 + Math.floor(nowUs / 1_000) + clockOffsetMs;
}

function failOver(cluster: TestCluster): void {
  cluster.changeTree({ op: "delete", path: cluster.candidates[0]?.path ?? "", version: -1 });
}

function restartAll(cluster: TestCluster, clockOffsetMs: number): void {
  for (const board of [cluster.a, cluster.b, cluster.c]) {
    board.clockOffsetMs = clockOffsetMs;
    cluster.restart(board);
  }
}

/** Lets time pass until the log has deleted the key `k`, and returns the seconds since `fromUs`. */
function secondsUntilGone(cluster: TestCluster, fromUs: number, eachSecond = (): void => undefined): number {
  for (let count = 0; count < 100 && cluster.cache.item(0, "k") !== undefined; count += 1) {
    eachSecond();
    cluster.pass(1_000);
  }
  return Math.floor((cluster.nowUs - fromUs) / 1_000_000);
}

describe.each([weekMs, -weekMs])("given clocks that differ by %i ms, a key lives for its duration", (offsetMs) => {
  function started() {
    const cluster = new TestCluster({ between: "stale" });
    cluster.connect().call("SET k 1 PX 20500");
    const fromUs = cluster.nowUs;
    cluster.pass(10_000);
    return { cluster, fromUs };
  }

  test("when the leader's clock jumps", () => {
    const { cluster, fromUs } = started();
    cluster.a.clockOffsetMs = offsetMs;
    expect(secondsUntilGone(cluster, fromUs)).toBe(21);
  });

  test("when the leader changes every second", () => {
    const { cluster, fromUs } = started();
    cluster.b.clockOffsetMs = offsetMs;
    expect(secondsUntilGone(cluster, fromUs, () => failOver(cluster))).toBe(21);
  });

  test("when all boards restart, plus at most a quarter of the idle time before", () => {
    const { cluster, fromUs } = started();
    restartAll(cluster, offsetMs);
    expect(secondsUntilGone(cluster, fromUs)).toBeOneOf([21, 22, 23]);
  });

  test("in the stale reads of a board that is cut off", () => {
    const { cluster } = started();
    Object.assign(cluster.c, { clockOffsetMs: offsetMs, isCut: true });
    const client = cluster.connect(cluster.c);
    expect(client.call("GET k")).toBe("1");
    cluster.pass(11_000);
    expect(client.call("GET k")).toBeNull();
  });
});

test("a standby does not count the time that a restarted leader has missed against that leader's keys", () => {
  const cluster = new TestCluster();
  cluster.connect().call("ONCE id INCR n");
  cluster.pass(30_000);
  cluster.restart(cluster.b);
  cluster.pass(10);
  // The node of c moves behind that of b.
  cluster.changeTree({ op: "delete", path: cluster.candidates[1]?.path ?? "", version: -1 });
  cluster.pass(300);
  failOver(cluster);
  cluster.connect(cluster.b).call("SET k 1 EX 10");
  failOver(cluster);
  expect([cluster.candidates[0]?.board, cluster.connect(cluster.c).call("TTL k")]).toEqual(["c", 10]);
});

test("an idle leader logs its time ever more rarely, and only while a key can expire", () => {
  const cluster = new TestCluster();
  cluster.connect().call("SET k 1 EX 100");
  const entriesWithin = (ms: number): number => {
    const { length } = cluster.log;
    cluster.pass(ms);
    return cluster.log.length - length;
  };
  expect([entriesWithin(50_000), entriesWithin(51_000), entriesWithin(70_000)]).toEqual([12, 4, 0]);
});

describe("absolute times refer to the leader's wall clock", () => {
  test.each([weekMs, -weekMs])("after a clock that was wrong by %i ms has been corrected", (offsetMs) => {
    const cluster = new TestCluster();
    cluster.a.clockOffsetMs = offsetMs;
    cluster.connect().call("SET earlier 1 EX 600");
    restartAll(cluster, 0);
    cluster.pass(10);
    const client = cluster.connect();
    const now = Math.floor(wallMsOf(cluster, cluster.a) / 1_000);
    client.call(`SET k 1 EXAT ${now + 3_600}`, "TTL k", "EXPIRETIME k", "EXPIRETIME earlier", "TIME");
    client.call(`EXPIREAT k ${now - 1}`, "EXISTS k");
    expect(client.replies).toEqual([ok, 3_600, now + 3_600, now + 600, [String(now), expect.any(String)], 1, 0]);
  });

  test("PEXPIRETIME returns exactly what was set, also under a successor whose clock differs a little", () => {
    const cluster = new TestCluster();
    cluster.b.clockOffsetMs = 30;
    const atMs = wallMsOf(cluster, cluster.a) + 5_000;
    expect(cluster.connect().call(`SET k 1 PXAT ${atMs}`, "PEXPIRETIME k")).toBe(atMs);
    failOver(cluster);
    expect(cluster.connect().call("PEXPIRETIME k")).toBe(atMs);
  });
});

describe("the time for which no board ran", () => {
  const hourMs = 3_600_000;

  function trust(cluster: TestCluster, names: string): TestCluster {
    for (const board of cluster.boards) board.isTrusted = names.includes(board.name);
    return cluster;
  }

  function withKeys(cluster: TestCluster): TestCluster {
    cluster.connect().call("SET token 1 EX 60", "SET day 1 EX 86400");
    cluster.pass(200);
    return cluster;
  }

  /** The token, and the hours that the other key has left. */
  function state(cluster: TestCluster) {
    const client = cluster.connect();
    return [client.call("GET token"), Math.round(Number(client.call("PTTL day")) / hourMs)];
  }

  test.each([
    ["abc", "abc", [null, 23]],
    ["ab", "bc", [null, 23]],
    ["bc", "ac", [null, 23]],
    ["abc", "a", ["1", 24]],
    ["a", "abc", ["1", 24]],
  ])("with trusted clocks on %s before and on %s afterwards leaves %j", (before, after, expected) => {
    const cluster = withKeys(trust(new TestCluster(), before));
    restartAll(trust(cluster, after), hourMs);
    expect(state(cluster)).toEqual(expected);
  });

  test("does not move PEXPIRETIME, also after a snapshot", () => {
    const cluster = withKeys(trust(new TestCluster(), "abc"));
    const atMs = cluster.connect().call("PEXPIRETIME day");
    for (const board of cluster.boards) cluster.healBySnapshot(board);
    restartAll(cluster, hourMs);
    expect(cluster.connect().call("PEXPIRETIME day")).toBe(atMs);
  });

  test.each(["log", "snapshot"])("counts from the %s of an older release, whose time was a week behind", (source) => {
    const cluster = Object.assign(new TestCluster(), { omittedFields: ["behindMs"] });
    cluster.connect().call("SET earlier 1 EX 600");
    restartAll(cluster, weekMs);
    cluster.startMs = 1_700_000_000_000 + weekMs;
    const atMs = withKeys(cluster).connect().call("PEXPIRETIME day");
    expect(cluster.cache.stateFormat()).toBe(3);
    if (source === "snapshot") for (const board of cluster.boards) cluster.healBySnapshot(board);
    cluster.omittedFields = [];
    restartAll(trust(cluster, "abc"), weekMs + hourMs);
    expect(state(cluster)).toEqual([null, 23]);
    expect(cluster.connect().call("PEXPIRETIME day")).toBeCloseTo(Number(atMs), -2);
  });

  describe.each(["a", "b", "c"] as const)("is not lengthened by a trusted clock on %s", (name) => {
    test("that is ahead afterwards", () => {
      const cluster = withKeys(trust(new TestCluster(), "abc"));
      restartAll(cluster, hourMs);
      cluster[name].clockOffsetMs = weekMs;
      expect(state(cluster)).toEqual([null, 23]);
    });

    test("that was behind before", () => {
      const cluster = trust(new TestCluster(), "abc");
      cluster[name].clockOffsetMs = -weekMs;
      restartAll(withKeys(cluster), hourMs);
      expect(state(cluster)).toEqual([null, 23]);
    });
  });

  test.each([
    ["counts when the clocks are synchronised later", "GET token", [null, 23]],
    ["does not count against a key that was written before that", "SET token 2 EX 60", ["2", 24]],
  ])("%s", (_, command, expected) => {
    const cluster = withKeys(trust(new TestCluster(), "abc"));
    restartAll(trust(cluster, ""), hourMs);
    cluster.connect().call(command);
    failOver(cluster);
    cluster.pass(2_000);
    trust(cluster, "abc").pass(2_000);
    expect(state(cluster)).toEqual(expected);
  });

  describe("given clocks that are earlier than the log", () => {
    function run(cluster: TestCluster, offsetMs: number, command = "GET token"): void {
      restartAll(cluster, offsetMs);
      cluster.connect().call(command);
      cluster.pass(3_000);
    }

    test.each([
      ["does not include their correction", "GET token", 0, ["1", 24]],
      ["counts once they are right", "GET token", hourMs, [null, 23]],
      ["does not count against a key that was set meanwhile", "SET token 2 EX 60", hourMs, ["2", 24]],
    ])("%s", (_, command, pauseMs, expected) => {
      const cluster = withKeys(trust(new TestCluster(), "abc"));
      run(cluster, -weekMs, command);
      run(cluster, -2 * hourMs);
      run(cluster, pauseMs);
      expect(state(cluster)).toEqual(expected);
      expect(cluster.warnings).toContain("the cache does not trust the boards' clocks");
    });

    test("does not count against the first keys that can expire, but counts again afterwards", () => {
      const cluster = trust(new TestCluster(), "abc");
      run(cluster, 0, "SET lasting 1");
      run(cluster, -weekMs);
      run(withKeys(cluster), 0);
      expect(state(cluster)).toEqual(["1", 24]);
      run(cluster, hourMs);
      expect(state(cluster)).toEqual([null, 23]);
    });

    test("does not include their correction if the first leader has logged no trusted time", () => {
      const cluster = withKeys(new TestCluster());
      run(trust(cluster, "abc"), -2 * hourMs);
      run(cluster, 0);
      expect(state(cluster)).toEqual(["1", 24]);
    });

    test("does not include a step back and forth under one leader", () => {
      const cluster = withKeys(trust(new TestCluster(), "abc"));
      for (const offsetMs of [-hourMs, 0]) {
        for (const board of cluster.boards) board.clockOffsetMs = offsetMs;
        cluster.pass(3_000);
      }
      expect(state(cluster)).toEqual(["1", 24]);
    });

    test("because they were once ahead, keys still expire while the cluster runs", () => {
      const cluster = withKeys(trust(new TestCluster(), "abc"));
      run(cluster, weekMs);
      run(cluster, 0);
      cluster.connect().call("SET k 1 PX 20500");
      expect(secondsUntilGone(cluster, cluster.nowUs)).toBe(21);
    });

    test("counts if only one of two trusted clocks was ahead", () => {
      const cluster = trust(new TestCluster(), "ab");
      cluster.a.clockOffsetMs = weekMs;
      trust(withKeys(cluster), "abc").pass(5_000);
      run(cluster, hourMs);
      expect(state(cluster)).toEqual([null, 23]);
    });
  });

  test("counts after a sleep, but not against a key that is written at the moment of waking", () => {
    const cluster = withKeys(trust(new TestCluster(), "abc"));
    for (const board of cluster.boards) board.clockOffsetMs = hourMs;
    cluster.pass(100);
    expect(state(cluster)).toEqual([null, 23]);
    for (const board of cluster.boards) board.clockOffsetMs = 2 * hourMs;
    cluster.connect().call("SET token 2 EX 60");
    failOver(cluster);
    expect(state(cluster)[0]).toBe("2");
  });
});
