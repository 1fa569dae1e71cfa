import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { redisRules } from "../rules.ts";
import { TestBoard } from "./board.fixture.ts";
import { limits, listedBytes } from "./limits.ts";

describe("the order of replies", () => {
  test("whenever replies settle and however the bytes are split, a client receives them in the order of its requests", async () => {
    const names = fc.array(fc.constantFrom("INCR", "incr", "Incr"), { minLength: 1, maxLength: 300, size: "max" });
    await fc.assert(
      fc.property(
        names,
        fc.integer({ min: 1, max: 3_000 }),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (asked, size, choices) => {
          const board = new TestBoard();
          board.holds = { INCR: false, Incr: true };
          const client = board.connect();
          const text = asked.map((name) => `${name} n\r\n`).join("");
          for (let at = 0; at < text.length; at += size) client.write(text.slice(at, at + size));
          for (board.settle(); board.held.length > 0; board.settle()) {
            board.held.splice(choices.next().value % board.held.length, 1)[0]?.();
          }
          expect(client.replies()).toEqual(asked.map((_, at) => at + 1));
        },
      ),
      { numRuns: 30 },
    );
  });

  test("the rule decides whether a reply overtakes a held one", () => {
    const board = new TestBoard({ ...redisRules, waitsForEarlierReplies: () => false });
    board.holds = { SET: false, GET: false };
    const client = board.connect();
    expect(client.ask("SET a 1", "GET a", "PING")).toBe("+PONG|");
    board.held[1]?.();
    expect(client.ask()).toBe("$1|1|");
  });

  test("a held reply keeps the version of its request, and a blocking one delays the next request", () => {
    const board = new TestBoard();
    board.holds = { GET: false, TTL: true };
    const client = board.connect();
    expect(client.ask("GET a", "HELLO 3", "GET b", "TTL c", "DEL d")).toBe("");
    expect(board.calls).toEqual(["GET a", "GET b", "TTL c"]);
    for (const settle of board.held) settle();
    expect(client.ask()).toMatch(/^\$-1\|%7\|.*\*0\|_\|:-2\|:0\|$/);
  });
});

describe("closing", () => {
  test.each([
    ["QUIT", "+OK|"],
    ["*1\r\nPING", "-ERR Protocol error: expected '$', got 'P'|"],
    ["POST / HTTP/1.1", ""],
  ])("after %j the earlier replies are sent, and no later request is executed", (last, reply) => {
    const board = new TestBoard();
    board.holds = { SET: false };
    const client = board.connect();
    expect([client.ask("SET a 1", last, "DEL a"), client.isClosed]).toEqual(["", false]);
    board.held[0]?.();
    expect([client.ask("DEL a"), client.isClosed, board.calls]).toEqual([`+OK|${reply}`, true, ["SET a", "close"]]);
  });

  test("a client that has left costs nothing, also when its reply settles", () => {
    const board = new TestBoard();
    board.holds = { GET: true };
    const client = board.connect();
    client.ask("HELLO 3", "PSUBSCRIBE *", "GET a", "DEL a");
    board.connections.disconnected(client.id);
    board.held[0]?.();
    expect([board.connections.nextWakeUs(), board.calls]).toEqual([Number.POSITIVE_INFINITY, ["GET a", "close"]]);
    expect(board.connect().ask("PUBLISH a b")).toBe(":0|");
  });
});

describe("shares and bounds", () => {
  test("two long pipelines take turns, and wait while the board has no time", () => {
    const board = new TestBoard();
    board.hasTime = () => false;
    for (const key of ["a", "b"]) board.connect().write(`GET ${key}\r\n`.repeat(1_000));
    board.turn();
    expect(board.calls).toEqual(["GET a", "GET b"]);
    board.hasTime = () => true;
    board.settle();
    expect([board.calls.indexOf("GET b", 2), board.calls.length]).toEqual([2 + limits.shareRequests, 2_000]);
  });

  test("a connection with many held replies is neither served nor read further", () => {
    const board = new TestBoard();
    board.holds = { GET: false };
    const client = board.connect();
    client.ask("GET a\r\n".repeat(12_000));
    expect([board.held.length, board.connections.mayRead(client.id)]).toEqual([limits.heldReplies, false]);
  });

  test("a client that does not read gets little output and costs no time, and may finish sending its pipeline", () => {
    const board = new TestBoard();
    const value = "x".repeat(400_000);
    board.keyspace.set("a", value, null);
    const client = board.connect();
    client.isPaused = true;
    client.write("GET a\r\n".repeat(3));
    board.settle();
    client.write("\r\n".repeat(limits.unreadBytes));
    expect(client.unreadBytes).toBeLessThan(140_000);
    expect([board.calls.length, board.connections.mayRead(client.id)]).toEqual([1, true]);
    expect(client.replies()).toEqual([value, value, value]);
  });

  test("a subscriber that does not read is closed, and the others receive all messages", () => {
    const board = new TestBoard();
    const [slow, quick, publisher] = [board.connect(), board.connect(), board.connect()];
    slow.ask("SUBSCRIBE a b");
    quick.ask("SUBSCRIBE b");
    slow.isPaused = true;
    for (let count = 0; count < 10; count += 1) publisher.replies(["PUBLISH", "a", "x".repeat(1_000_000)]);
    expect([slow.isClosed, publisher.ask("PUBLISH b hi")]).toEqual([true, ":1|"]);
    expect(quick.ask()).toBe("*3|$7|message|$1|b|$2|hi|");
  });

  test("when all unfinished requests together are too large, the connection with the largest is closed", () => {
    const board = new TestBoard();
    const clients = Array.from({ length: 9 }, () => board.connect());
    for (const client of clients) client.write(`*1\r\n$${client.id === 3 ? 8_300_000 : 8_000_000}\r\n`);
    expect(clients[3]?.ask()).toMatch(/^-OOM /);
    expect(clients.filter(({ isClosed }) => isClosed).map(({ id }) => id)).toEqual([3]);
  });

  test("clients that do not read long arrays are closed when these take too much memory", () => {
    const board = new TestBoard();
    const keys = new Array<string>(Math.floor((0.4 * limits.totalBytes) / listedBytes)).fill("k");
    board.fixedReply = keys;
    const clients = [board.connect(), board.connect(), board.connect()];
    for (const client of clients) {
      client.isPaused = true;
      client.write("KEYS *\r\n");
      board.settle();
    }
    expect(clients.filter(({ isClosed }) => isClosed)).toHaveLength(1);
  });

  test("requests that wait for the backend count as unfinished ones do", () => {
    const board = new TestBoard();
    board.holds = { DEL: true };
    const clients = Array.from({ length: 8 }, () => board.connect());
    for (const client of clients) client.write("*1\r\n$8380000\r\n");
    const waiting = board.connect();
    for (let count = 0; count < 2; count += 1) {
      waiting.replies(["DEL", "x".repeat(30_000)]);
      board.held.pop()?.();
    }
    expect([waiting.ask(), board.warnings]).toEqual([":0|", []]);
    for (const client of [waiting, board.connect(), board.connect()]) client.replies(["DEL", "x".repeat(30_000)]);
    expect(clients.filter(({ isClosed }) => isClosed)).toHaveLength(1);
  });

  test("clients that have stopped reading are closed when their values take too much memory", () => {
    const board = new TestBoard();
    board.fixedReply = "x".repeat(8_000_000);
    const clients = Array.from({ length: 10 }, () => board.connect());
    for (const client of clients) {
      client.isPaused = true;
      client.write("GET a\r\n");
    }
    const closed = [0, limits.stalledUs].map((nowUs) => {
      board.nowUs = nowUs;
      board.turn();
      board.settle();
      return clients.filter(({ isClosed }) => isClosed).length;
    });
    expect(closed).toEqual([0, 2]);
  });

  test("a watched key counts with the memory that its watch takes", () => {
    const client = new TestBoard().connect();
    client.replies(["WATCH", ...names(1_000, 4)]);
    expect(Number(/tot-mem=(\d+)/.exec(client.ask("CLIENT INFO"))?.[1])).toBeGreaterThan(350_000);
  });

  test("PUBSUB CHANNELS refuses a search that would block the board", () => {
    const board = new TestBoard();
    board.connect().replies(["SUBSCRIBE", ...names(50, 1_000)]);
    const client = board.connect();
    expect(client.ask(`PUBSUB CHANNELS ${"*".repeat(4_000)}y`).slice(0, 40)).toMatch(/^-ERR there are too many/);
    expect(client.replies(["PUBSUB", "CHANNELS", "4?x*"])[0]).toHaveLength(11);
  });

  test("a transaction that is too large fails, and executes nothing", () => {
    const board = new TestBoard();
    const client = board.connect();
    client.ask("MULTI");
    client.write(`*180000\r\n$3\r\nDEL\r\n${"$0\r\n\r\n".repeat(179_999)}`.repeat(2));
    expect(client.ask("EXEC")).toMatch(/^\+QUEUED\|-ERR transaction is larger than 16 MiB\|-EXECABORT /);
    expect(board.calls).toEqual([]);
  });

  const names = (count: number, length: number) =>
    Array.from({ length: count }, (_, at) => `${at}`.padEnd(length, "x"));
  test.each([
    ["WATCH", names(20, 60_000), "watched keys of a connection are limited"],
    ["SUBSCRIBE", names(10_001, 1), "limited to 10000 subscriptions"],
    ["SUBSCRIBE", names(1, 1_025), "limited to 1024 bytes"],
    ["PSUBSCRIBE", names(70, 1_000), "patterns of all subscribers are limited"],
    ["INFO", names(1_000, 1), "too many or too long"],
  ])("%s past its limit is refused, and the connection stays usable", (command, list, message) => {
    const client = new TestBoard().connect();
    expect(client.replies([command, ...list])).toEqual([{ kind: "error", text: expect.stringContaining(message) }]);
    expect(client.ask("GET a")).toBe("$-1|");
  });
});
