import { describe, expect, test } from "vitest";
import type { Request } from "../../transport/protocol.ts";
import { TestCluster } from "./cluster.fixture.ts";
import { ok } from "./resp/index.ts";
import type { CacheSettings } from "./settings.ts";

/** A cluster in which `a` leads and `k` is 1, and a client of `a`. */
function started(settings: Partial<CacheSettings> = {}) {
  const cluster = new TestCluster(settings);
  const client = cluster.connect();
  client.call("SET k 1");
  cluster.pass(10);
  return { cluster, client };
}

function boardsOf({ candidates }: TestCluster): string {
  return candidates.map(({ board }) => board).join(" ");
}

function isEntry(request: Request): boolean {
  return request.type === "command" && request.machine === "cache";
}

const tryAgain = { kind: "error", text: expect.stringMatching(/^TRYAGAIN /) };

describe("the election", () => {
  test("nothing is logged before a client's first request, which any board answers; then all boards are candidates", () => {
    const cluster = new TestCluster({ between: "stale" });
    const client = cluster.connect(cluster.b);
    cluster.pass(3_000);
    expect(cluster.log).toEqual([]);
    expect(client.call("SET k 1")).toEqual(ok);
    expect(boardsOf(cluster)).toMatch(/^b . .$/);
  });

  test("an idle cache logs nothing", () => {
    const { cluster } = started();
    const { length } = cluster.log;
    cluster.pass(10_000);
    expect(cluster.log).toHaveLength(length);
  });

  test("the next board takes over without a client, and the old leader closes its connections when it returns", () => {
    const { cluster, client } = started();
    cluster.a.isCut = true;
    cluster.pass(1_100);
    expect(cluster.cache.token).toBe(cluster.candidates[0]?.token);
    cluster.a.isCut = false;
    cluster.pass(500);
    expect([boardsOf(cluster), client.isClosed]).toEqual(["b c a", true]);
    expect(cluster.connect().call("GET k")).toBe("1");
  });

  test("a restarted board replaces its old node at once, without a client", () => {
    const { cluster } = started();
    cluster.restart(cluster.a);
    cluster.pass(10);
    expect(boardsOf(cluster)).toBe("b c a");
  });

  test("deleting the leader's node is a failover", () => {
    const { cluster } = started();
    cluster.changeTree({ op: "delete", path: "/zookeeper/cache-leader-a-0000000000", version: -1 });
    cluster.pass(10);
    expect([boardsOf(cluster), cluster.connect().call("INCR k")]).toEqual(["b c a", 2]);
  });

  test("a user's node with the name of a candidate is ignored", () => {
    const cluster = new TestCluster();
    cluster.changeTree({ op: "create", path: "/zookeeper/cache-leader-a-", data: "", sequential: true });
    expect(cluster.log).toHaveLength(2);
    expect(cluster.connect(cluster.c).call("INCR k")).toBe(1);
  });

  test("boards that cannot apply the log give up their places", () => {
    const { cluster, client } = started();
    cluster.a.isStuck = true;
    cluster.b.isStuck = true;
    client.send("INCR k");
    cluster.pass(9_000);
    expect([boardsOf(cluster), client.isClosed, cluster.connect(cluster.c).call("GET k")]).toEqual(["c", true, "2"]);
  });
});

describe("majority", () => {
  test.each(["INCR k", "GET k", "GET missing", "HGET k field", "DBSIZE"])(
    "a leader that is cut off never answers %s",
    (command) => {
      const { cluster, client } = started();
      cluster.a.isCut = true;
      expect([client.call(command), client.isClosed]).toEqual([undefined, true]);
    },
  );

  test("a read waits for the changes that it shows, and not for others", () => {
    const { cluster, client } = started();
    cluster.intercept = (request) => !isEntry(request);
    const [same, other] = [cluster.connect(), cluster.connect()];
    client.send("INCR k");
    same.send("GET k");
    other.send("GET other");
    expect([same.replies, other.replies]).toEqual([[], [null]]);
    cluster.intercept = () => true;
    cluster.pass(500);
    expect(same.replies).toEqual(["2"]);
  });

  test("a thousand increments cost one value, and a hundred reads one query", () => {
    const { cluster, client } = started();
    const requests: Request[] = [];
    cluster.intercept = (request) => requests.push(request) > 0;
    expect(client.call(...new Array(1_000).fill("INCR k"))).toBe(1_001);
    expect(client.call(...new Array(100).fill("GET k"))).toBe("1001");
    expect(requests).toMatchObject([
      { command: { changes: [["set", 0, "k", "1001", null, expect.any(Number)]] } },
      { query: { op: "isHolder" } },
    ]);
  });

  test("a late entry of the old leader has no effect", () => {
    const { cluster, client } = started();
    const late: Request[] = [];
    cluster.intercept = (request) => !isEntry(request) || late.push(request) > 1;
    client.send("SET k late");
    cluster.a.isCut = true;
    cluster.connect(cluster.b).call("SET k new");
    expect(late[0] && cluster.handle(late[0])).toMatchObject({ kind: "refused" });
    expect(cluster.cache.item(0, "k")?.value).toBe("new");
  });

  test("an entry whose client session has expired is sent again, and takes effect once", () => {
    const { cluster, client } = started();
    cluster.intercept = (request) => {
      if (!isEntry(request)) return true;
      cluster.intercept = () => true;
      cluster.handle(request);
      const outcome = { kind: "sessionExpired" } as const;
      cluster.a.gateway.reply({ client: request.client, request: request.request, outcome }, cluster.nowUs);
      return false;
    };
    cluster.a.isStuck = true;
    client.send("INCR k");
    cluster.pass(100);
    cluster.a.isStuck = false;
    expect(cluster.log.filter((data) => data.includes('"k","2"'))).toHaveLength(2);
    client.call("INCR k");
    cluster.pass(10);
    expect(client.replies).toEqual([ok, 2, 3]);
  });

  test("a leader continues after its board has caught up by a snapshot", () => {
    const { cluster, client } = started();
    cluster.a.isStuck = true;
    client.send("INCR k");
    cluster.healBySnapshot(cluster.a);
    cluster.a.isStuck = false;
    client.call("INCR k");
    expect(client.replies).toEqual([ok, 2, 3]);
  });
});

describe("best effort", () => {
  test("a leader that is cut off acknowledges exactly lagMax changes, which are lost", () => {
    const { cluster, client } = started({ mode: "best-effort", lagMax: 10 });
    cluster.a.isCut = true;
    client.send(...new Array(30).fill("INCR k"));
    cluster.pass(1_500);
    expect(client.replies.at(-1)).toBe(11);
    expect(cluster.connect(cluster.b).call("GET k")).toBe("1");
  });

  test("replies beyond lagMax follow as the log catches up", () => {
    const { client } = started({ mode: "best-effort", lagMax: 10 });
    expect(client.call(...new Array(30).fill("INCR k"))).toBe(31);
  });

  test("with lagMax none it answers until it learns of its successor, and later leads without its old changes", () => {
    const { cluster, client } = started({ mode: "best-effort", lagMax: "none" });
    cluster.a.isCut = true;
    cluster.pass(6_000);
    expect(client.call(...new Array(2_000).fill("INCR k"))).toBe(2_001);
    cluster.a.isCut = false;
    cluster.pass(500);
    cluster.b.isCut = true;
    cluster.c.isCut = true;
    cluster.pass(1_500);
    expect([client.isClosed, boardsOf(cluster), cluster.connect().call("GET k")]).toEqual([true, "a", "1"]);
  });

  test("WAIT counts only boards that keep the write", () => {
    const { cluster, client } = started({ mode: "best-effort" });
    expect(client.call("INCR k", "WAIT 2 0")).toBe(2);
    cluster.c.isCut = true;
    expect(client.call("INCR k", "WAIT 2 100")).toBe(1);
    expect(client.call("INCR k", "WAIT 1 0")).toBe(1);
    cluster.a.isCut = true;
    expect(client.call("INCR k", "WAIT 1 100")).toBe(0);
    expect(cluster.connect(cluster.b).call("GET k")).toBe("4");
  });
});

describe("WAIT on a new connection", () => {
  test("it does not confirm a write that was lost with the former leader, until the client has repeated that", () => {
    const { cluster, client } = started({ mode: "best-effort" });
    cluster.a.isCut = true;
    client.send("SET k lost", "WAIT 1 0");
    const next = cluster.connect(cluster.b);
    next.call("SELECT 0", "WAIT 1 0", "WAIT 0 0", "MULTI", "WAIT 1 0", "EXEC");
    expect(next.replies).toMatchObject([ok, { text: expect.stringMatching(/^ERR WAIT cannot/) }, 0, ok, {}, [0]]);
    expect(next.call("SET k again", "WAIT 1 0")).toBe(1);
  });
});

describe("PUBLISH", () => {
  /** The log takes no entries of the cache until `resume`. */
  function withSubscriber(settings: Partial<CacheSettings> = {}) {
    const { cluster, client } = started(settings);
    const subscriber = cluster.connect();
    subscriber.call("SUBSCRIBE news");
    cluster.intercept = (request) => !isEntry(request);
    const resume = (): void => {
      cluster.intercept = () => true;
      cluster.pass(500);
    };
    const texts = () => subscriber.replies.slice(1).map((reply) => (Array.isArray(reply) ? reply[2] : reply));
    return { cluster, client, subscriber, resume, texts };
  }

  const orders = ["MULTI;INCR k;PUBLISH news a;EXEC", "MULTI;PUBLISH news a;INCR k;EXEC", "INCR k;PUBLISH news a"];

  test.each(orders)("after %s, its messages wait for the log in their order, and those of others do not", (order) => {
    const { cluster, client, resume, texts } = withSubscriber();
    client.send(...order.split(";"), "PUBLISH news b");
    expect([cluster.connect().call("PUBLISH news other"), texts()]).toEqual([1, ["other"]]);
    resume();
    expect([client.replies.at(-1), texts()]).toEqual([1, ["other", "a", "b"]]);
  });

  test.each(orders)("after %s, the message is lost with the change", (order) => {
    const { cluster, client, resume, texts } = withSubscriber();
    cluster.a.isCut = true;
    client.send(...order.split(";"));
    resume();
    expect([cluster.connect(cluster.b).call("GET k"), texts()]).toEqual(["1", []]);
  });

  test("a held message outlives its publisher's connection", () => {
    const { client, resume, texts } = withSubscriber();
    client.send("INCR k", "PUBLISH news a");
    client.reset();
    resume();
    expect(texts()).toEqual(["a"]);
  });

  test("a held message does not outlive its subscription", () => {
    const { client, subscriber, resume } = withSubscriber();
    client.send("INCR k", "PUBLISH news a");
    subscriber.call("UNSUBSCRIBE");
    resume();
    expect(subscriber.replies.at(-1)).toEqual(["unsubscribe", "news", 0]);
  });

  test("further commands wait while a connection's held messages are large", () => {
    const { cluster, client, resume, texts } = withSubscriber();
    client.send("INCR k", ["PUBLISH", "news", "x".repeat(1_100_000)], "SET later 1");
    expect(cluster.connect().call("GET later")).toBeNull();
    resume();
    expect([client.replies.at(-1), texts().length]).toEqual([ok, 1]);
  });

  test("in best effort, a message waits only beyond lagMax", () => {
    const { client, resume, texts } = withSubscriber({ mode: "best-effort", lagMax: 1 });
    client.send("INCR k", "PUBLISH news a", "INCR k", "PUBLISH news b");
    expect(texts()).toEqual(["a"]);
    resume();
    expect(texts()).toEqual(["a", "b"]);
  });
});

test("MEMORY USAGE gives each key's share of the used memory", () => {
  const { client } = started();
  client.call("HSET h field value", "MEMORY USAGE k", "MEMORY USAGE h SAMPLES 0", "MEMORY USAGE none");
  expect(client.replies.slice(2)).toEqual([66, 139, null]);
  expect(client.call("INFO memory")).toContain("used_memory:205\r");
  for (const wrong of ["STATS", "USAGE", "USAGE k SAMPLES", "USAGE k SAMPLES x"]) {
    expect(client.call(`MEMORY ${wrong}`)).toMatchObject({ kind: "error" });
  }
});

describe("ONCE", () => {
  test("a repeated id gets the first reply, also from a successor that has restored a snapshot", () => {
    const { cluster, client } = started();
    cluster.b.isCut = true;
    client.call("ONCE id INCR k", "ONCE id INCR k", "ONCE other GETDEL k");
    cluster.healBySnapshot(cluster.b);
    cluster.a.isCut = true;
    const next = cluster.connect(cluster.b);
    next.call("ONCE id INCR k", "ONCE other GETDEL k", "GET k");
    expect([client.replies, next.replies]).toEqual([
      [ok, 2, 2, "2"],
      [2, "2", null],
    ]);
  });

  test("a reply is forgotten after ten minutes, and not when the clock jumps", () => {
    const { cluster, client } = started();
    client.call("ONCE id INCR k");
    cluster.a.clockOffsetMs = 86_400_000;
    cluster.pass(599_000);
    expect(client.call("ONCE id INCR k")).toBe(2);
    cluster.pass(1_200);
    expect(client.call("ONCE id INCR k")).toBe(3);
  });

  test.each(["ONCE id PING", "ONCE id ONCE id INCR k", "ONCE id INCR"])("%s is refused and uses no id", (command) => {
    const { client } = started();
    expect([client.call(command), client.call("ONCE id INCR k")]).toMatchObject([{ kind: "error" }, 2]);
  });
});

describe("FETCH", () => {
  const origin = "http://origin.test/pages";

  test("the work is done once for all clients, and again only after the key has expired", () => {
    const { cluster, client } = started({ origin });
    const other = cluster.connect(cluster.c);
    for (const each of [client, other]) each.send("FETCH page EX 5");
    cluster.pass(50);
    expect(cluster.gets).toMatchObject([{ origin, path: "page" }]);
    cluster.answerGet("text");
    cluster.a.isCut = true;
    expect([client.replies.at(-1), other.replies, cluster.connect(cluster.b).call("FETCH page")]).toEqual([
      "text",
      ["text"],
      "text",
    ]);
    cluster.pass(5_000);
    cluster.connect(cluster.b).send("FETCH page");
    expect(cluster.gets).toHaveLength(1);
  });

  test("a value that a client sets meanwhile wins", () => {
    const { cluster, client } = started({ origin });
    client.send("FETCH page");
    cluster.connect().call("SET page new");
    cluster.answerGet("old");
    expect([client.replies.at(-1), client.call("GET page")]).toEqual(["new", "new"]);
  });

  test.each([
    [["DEL page"]],
    [["UNLINK other page"]],
    [["GETDEL page"]],
    [["DELEX page IFEQ old"]],
    [["FLUSHDB"]],
    [["SELECT 1", "FLUSHALL"]],
    [["SET page new XX"]],
    [["SET page new EXAT 1"]],
    [["SET page new PX 1"]],
    [["EXPIRE page 0"]],
    [["PEXPIRE page 1"]],
    [["GETEX page PXAT 1"]],
    [["RENAME page other"]],
    [["RENAME k page", "RENAME page k"]],
    [["SELECT 1", "SET k 1 PX 1", "COPY k page DB 0"]],
    [["MULTI", "ONCE id DEL page", "EXEC"]],
  ])("after %j, the running work is not kept, and a later FETCH asks again", (commands) => {
    const { cluster, client } = started({ origin });
    const writer = cluster.connect(cluster.b);
    client.send("FETCH page");
    writer.send(...commands, "SELECT 0");
    cluster.pass(10);
    writer.send("FETCH page");
    cluster.answerGet("old");
    expect([client.replies.at(-1), client.call("GET page")]).toEqual(["old", null]);
    client.send("FETCH page");
    cluster.answerGet("fresh");
    cluster.pass(10);
    expect([writer.replies.at(-1), client.replies.at(-1), cluster.gets]).toEqual(["fresh", "fresh", []]);
  });

  test.each([
    [["GET page", "GETEX page", "PERSIST page", "DEL other", "SELECT 1", "DEL page", "FLUSHDB"], 600],
    [["EXPIRE page 60"], 60],
    [["GETEX page EX 6000"], 600],
  ])("after %j, the result is kept for %i s", (commands, seconds) => {
    const { cluster, client } = started({ origin });
    client.send("FETCH page EX 600");
    cluster.connect().call(...commands);
    cluster.answerGet("text");
    expect(client.call("TTL page")).toBe(seconds);
  });

  test("the work of a deposed leader is not kept, even if its board leads again", () => {
    const { cluster, client } = started({ origin, mode: "best-effort" });
    client.send("FETCH page");
    for (const _ of [cluster.a, cluster.b, cluster.c]) {
      cluster.changeTree({ op: "delete", path: cluster.candidates[0]?.path ?? "", version: -1 });
      cluster.pass(300);
    }
    cluster.answerGet("old");
    expect([boardsOf(cluster), cluster.connect().call("GET page")]).toEqual(["a b c", null]);
  });

  test.each([
    ["missing", null],
    ["failed", { kind: "error", text: "ERR the origin failed: no answer" }],
  ] as const)("a result that is %s is not kept", (result, reply) => {
    const { cluster, client } = started({ origin });
    client.send("FETCH page");
    cluster.answerGet(result);
    expect([client.replies.at(-1), client.call("EXISTS page")]).toEqual([reply, 0]);
  });
});

describe("a board that reaches no leader", () => {
  function cutOff(between: CacheSettings["between"]) {
    const { cluster } = started({ between, origin: "http://origin.test" });
    cluster.c.isCut = true;
    return { cluster, client: cluster.connect(cluster.c), startUs: cluster.nowUs };
  }

  test("with wait, it holds a command for 5 s", () => {
    const { cluster, client, startUs } = cutOff("wait");
    expect([client.call("GET k"), cluster.nowUs - startUs]).toEqual([tryAgain, 5_000_000]);
  });

  test("with stale, it serves reads from its own state and refuses writes", () => {
    const { client } = cutOff("stale");
    client.call("GET k", "KEYS *", "FETCH k", "INCR k", "FETCH page");
    expect(client.replies).toEqual(["1", ["k"], "1", tryAgain, tryAgain]);
  });

  test("with work, it does the work and keeps nothing", () => {
    const { cluster, client } = cutOff("work");
    expect(client.call("GET k")).toEqual(tryAgain);
    for (const body of ["one", "two"]) {
      client.send("FETCH page");
      cluster.answerGet(body);
    }
    expect(client.replies.slice(1)).toEqual(["one", "two"]);
  });
});

test.each(["SENTINEL sentinels mymaster", "SENTINEL replicas mymaster", "INFO replication", "ROLE"])(
  "given a removed board that is still a candidate, then %s does not name it",
  (command) => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    client.call("SET x 1");
    cluster.pass(1_000);
    expect(JSON.stringify(client.call(command))).toContain("c.test");
    cluster.removedBoards = ["c"];
    expect(JSON.stringify(client.call(command))).not.toContain("c.test");
  },
);
