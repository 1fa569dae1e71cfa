import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AddressedMessage, PortEffects } from "../../gateway.ts";
import { redisRules } from "../rules.ts";
import { overdueUs } from "./link.ts";
import { type Leader, Relay } from "./relay.ts";
import { windowBytes } from "./stream.ts";

const peer = { address: "10.0.0.7", port: 4_000, boards: [{ board: "a", host: "127.0.0.1", port: 6_379 }] };
const bytesOf = (text: string): Uint8Array => Buffer.from(text, "latin1");
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");

/** A board whose server echoes what it receives, and closes a connection after "quit". */
class Board {
  readonly relay: Relay;
  /** The open connections of the server. */
  readonly served = new Set<number>();
  readonly replies = new Map<number, string>();
  readonly closed = new Set<number>();
  readonly notReading = new Set<number>();
  readonly output: { send: PortEffects["send"][number][]; close: number[] } = { send: [], close: [] };
  executed = "";
  mayRead = true;

  constructor(board: string) {
    this.relay = new Relay({
      name: `${board}.1`,
      board,
      isCongested: (id) => this.notReading.has(id),
      hasTime: () => true,
      rules: redisRules,
      holdUs: () => 5_000_000,
      server: {
        connected: (id) => this.served.add(id),
        mayRead: (id) => this.mayRead && !this.relay.isCongested(id, 0),
        receive: (connection, bytes) => {
          this.executed += textOf(bytes);
          this.output.send.push({ connection, bytes });
          if (textOf(bytes).endsWith("quit")) this.output.close.push(connection);
        },
        disconnected: (id) => this.served.delete(id),
      },
    });
  }
}

/** The leader `a` and the standbys `b` and `c`. A message takes 1 ms. */
class Bench {
  readonly boards = { a: new Board("a"), b: new Board("b"), c: new Board("c") };
  readonly sent: AddressedMessage[] = [];
  isLost: (message: AddressedMessage) => boolean = () => false;
  nowUs = 0;
  #underWay: (AddressedMessage & { readonly from: string })[] = [];

  constructor(leader: Leader | null = { board: "a", token: 1 }) {
    this.follow(leader);
  }

  follow(leader: Leader | null): void {
    for (const { relay } of Object.values(this.boards)) relay.follow(leader, this.nowUs);
  }

  /** Connects a client to `b`. */
  connect(id: number, text = ""): void {
    this.boards.b.relay.connected(id, peer, this.nowUs);
    if (text !== "") this.write(id, text);
  }

  write(id: number, text: string): void {
    this.boards.b.relay.receive(id, bytesOf(text), this.nowUs);
  }

  run(ms: number): void {
    for (let step = 0; step < ms; step += 1) {
      this.nowUs += 1_000;
      const arrived = this.#underWay.filter((message) => !this.isLost(message));
      this.#underWay = [];
      for (const [name, board] of Object.entries(this.boards)) {
        for (const message of arrived) if (message.to === name) board.relay.message(message.from, message, this.nowUs);
        this.#settle(name, board);
      }
    }
  }

  #settle(from: string, { relay, output, replies, closed }: Board): void {
    if (this.nowUs >= relay.nextWakeUs()) relay.wake(this.nowUs);
    const effects = relay.drain({ send: output.send.splice(0), close: output.close.splice(0) }, this.nowUs);
    for (const { connection, bytes } of effects.send) {
      replies.set(connection, (replies.get(connection) ?? "") + textOf(bytes));
    }
    for (const id of effects.close) closed.add(id);
    this.sent.push(...effects.messages);
    this.#underWay.push(...effects.messages.map((message) => ({ ...message, from })));
  }
}

test("given 50 clients of a standby, then one message carries all their requests, and one all replies", () => {
  const bench = new Bench();
  const ids = Array.from({ length: 50 }, (_, at) => at + 1);
  for (const id of ids) bench.connect(id);
  bench.run(100);
  bench.sent.length = 0;
  for (const id of ids) bench.write(id, `request ${id}`);
  bench.run(3);
  expect(ids.map((id) => bench.boards.b.replies.get(id))).toEqual(ids.map((id) => `request ${id}`));
  expect(bench.sent.map(({ to }) => to)).toEqual(["a", "b"]);
});

test("given no leader, then a request is held, and goes to the leader that is elected", () => {
  for (const board of ["a", "b"] as const) {
    const bench = new Bench(null);
    bench.connect(1, "first");
    bench.run(1_000);
    expect(bench.boards.b.executed).toBe("");
    bench.follow({ board, token: 1 });
    bench.run(10);
    expect([bench.boards[board].executed, bench.boards.b.replies.get(1)]).toEqual(["first", "first"]);
  }
});

test("given a standby that sees the election before the leader does, then its client waits and is served", () => {
  const bench = new Bench(null);
  bench.boards.b.relay.follow({ board: "a", token: 1 }, 0);
  bench.connect(1, "early");
  bench.run(100);
  bench.follow({ board: "a", token: 1 });
  bench.run(20);
  expect([bench.boards.a.executed, bench.boards.b.closed.size]).toEqual(["early", 0]);
});

test("when the leader changes, then accepted connections close, and one that came during the cut moves on", () => {
  const bench = new Bench();
  bench.connect(1, "old");
  bench.run(10);
  bench.isLost = ({ to }) => to === "a";
  bench.connect(2, "new");
  bench.run(1_000);
  bench.follow({ board: "c", token: 2 });
  bench.run(10);
  const { a, b, c } = bench.boards;
  expect([[...b.closed], a.served.size, c.executed, b.replies.get(2)]).toEqual([[1], 0, "new", "new"]);
});

test("when a message is lost, then nothing behind it is executed, and the connection closes at once", () => {
  const bench = new Bench();
  bench.connect(1, "1");
  bench.run(10);
  bench.isLost = ({ body }) => textOf(body) === "2";
  for (const text of ["2", "3"]) {
    bench.write(1, text);
    bench.run(5);
  }
  expect([bench.boards.a.executed, [...bench.boards.b.closed], bench.boards.a.served.size]).toEqual(["1", [1], 0]);
});

test.each(["a", "b"])("given an idle connection, when messages to %s are lost, then both ends close", (board) => {
  const bench = new Bench();
  bench.connect(1, "subscribe");
  bench.run(10_000);
  expect(bench.boards.b.closed.size).toBe(0);
  bench.isLost = ({ to }) => to === board;
  bench.run(overdueUs / 1_000 + 1_100);
  expect([[...bench.boards.b.closed], bench.boards.a.served.size]).toEqual([[1], 0]);
});

test("given a leader out of reach, then the standby's server answers after the hold, until the cut is healed", () => {
  const bench = new Bench();
  const { a, b } = bench.boards;
  bench.isLost = () => true;
  bench.connect(1, "anyone");
  bench.run(4_990);
  expect(b.executed).toBe("");
  bench.run(20);
  expect([b.executed, b.closed.size]).toEqual(["anyone", 0]);
  bench.isLost = () => false;
  bench.run(overdueUs / 1_000 + 100);
  expect([[...b.closed], b.served.size, a.executed]).toEqual([[1], 0, ""]);
});

test("given a client that does not read, then its bytes wait within bounds, and other clients are served", () => {
  const bench = new Bench();
  const { a, b } = bench.boards;
  b.notReading.add(1);
  bench.connect(1);
  for (let step = 0; step < 200; step += 1) {
    if (b.relay.mayRead(1)) bench.write(1, "x".repeat(50_000));
    bench.run(1);
  }
  expect(a.executed.length).toBeLessThan(2 * windowBytes);
  expect(b.relay.mayRead(1)).toBe(false);
  bench.connect(2, "other");
  bench.run(10);
  expect(b.replies.get(2)).toBe("other");
  b.notReading.clear();
  bench.run(100);
  expect([b.relay.mayRead(1), b.replies.get(1)?.length, b.closed.size]).toEqual([true, a.executed.length - 5, 0]);
});

test("given a subscriber that does not read, then it is closed at 8 MiB", () => {
  const bench = new Bench();
  const { a, b } = bench.boards;
  bench.connect(1);
  bench.run(10);
  b.notReading.add(1);
  const [connection = 0] = a.served;
  for (let step = 0; step < 9; step += 1) a.output.send.push({ connection, bytes: new Uint8Array(1_024 * 1_024) });
  bench.run(10);
  expect([a.served.size, [...b.closed]]).toEqual([0, [1]]);
});

test("given large requests of many clients and no acknowledgement, then less than 400 kB are on their way", () => {
  const bench = new Bench();
  for (let id = 1; id <= 20; id += 1) bench.connect(id);
  bench.run(10);
  bench.isLost = () => true;
  for (let id = 1; id <= 20; id += 1) bench.write(id, "x".repeat(100_000));
  bench.run(100);
  expect(bench.sent.reduce((sum, { body }) => sum + body.length, 0)).toBeLessThan(400_000);
});

test("when a client resets its connection, then the leader drops the requests that it has not read", () => {
  const bench = new Bench();
  const { a, b } = bench.boards;
  bench.connect(1);
  bench.run(10);
  a.mayRead = false;
  bench.write(1, "late");
  bench.run(10);
  b.relay.disconnected(1);
  bench.run(10);
  a.mayRead = true;
  bench.run(10);
  expect([a.executed, a.served.size]).toEqual(["", 0]);
});

test("when the server closes a connection, then its last bytes arrive first, and the idle link ends", () => {
  const bench = new Bench();
  const { a, b } = bench.boards;
  bench.connect(2, "quit");
  bench.run(3_000);
  expect([a.executed, b.replies.get(2), b.closed.has(2), a.served.size]).toEqual(["quit", "quit", true, 0]);
  expect([a.relay.nextWakeUs(), b.relay.nextWakeUs()]).toEqual([Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY]);
});

test("whatever is lost, a client receives a prefix of its replies, and all of them unless it is closed", async () => {
  const write = fc.tuple(fc.integer({ min: 1, max: 3 }), fc.constantFrom(1, 100, 70_000, 300_000));
  const property = fc.property(fc.array(write), fc.array(fc.nat(60), { maxLength: 2 }), (writes, lost) => {
    const bench = new Bench();
    let count = 0;
    bench.isLost = () => lost.includes(count++);
    const written = ["", "", "", ""];
    for (const id of [1, 2, 3]) bench.connect(id);
    for (const [at, [id, length]] of writes.entries()) {
      const text = String.fromCharCode(65 + at).repeat(length);
      written[id] += text;
      bench.write(id, text);
      bench.run(2);
    }
    bench.run(4_500);
    const { replies, closed } = bench.boards.b;
    return [1, 2, 3].every((id) => {
      const [all = "", got = ""] = [written[id], replies.get(id)];
      return closed.has(id) ? lost.length > 0 && all.startsWith(got) : all === got;
    });
  });
  await fc.assert(property, { numRuns: 30 });
});

test("malformed messages are ignored", () => {
  const { a } = new Bench().boards;
  const valid = { link: "l", number: 1, ack: 0, token: 1, open: [{ id: 1, peer }], data: [], credit: [], close: [] };
  for (const header of [null, [], { ...valid, data: [[1, 5]] }, { ...valid, open: [{ id: 1 }] }]) {
    a.relay.message("b", { header, body: new Uint8Array(0) }, 0);
  }
  expect(a.served.size).toBe(0);
  a.relay.message("b", { header: valid, body: new Uint8Array(0) }, 0);
  expect(a.served.size).toBe(1);
});
