import { expect, test } from "vitest";
import type { Json } from "../json.ts";
import { encodeCommand } from "../machine/log-command.ts";
import { refusalErrors } from "../machine/refusal.ts";
import type { Outcome } from "../transport/protocol.ts";
import { acknowledge, elect, formattedDisk, replicate, startBoard, startOneOfThree } from "./board.fixture.ts";
import { defaultReplicaOptions, type ReplicaOptions } from "./options.ts";

const full = { kind: "refused", error: refusalErrors.full };
const ok = { kind: "ok" };
const kilobytes = (count: number): string => "x".repeat(1_000 * count);

/** A cluster of one board with a quota of 11 kB, and a client with a session. */
function start(options: Partial<ReplicaOptions> = {}, disk = formattedDisk("pi-1")) {
  const board = startBoard("pi-1", ["pi-1"], disk, { ...defaultReplicaOptions, quotaBytes: 11_000, ...options });
  const { replica, replies } = board;
  const latest = (): Outcome | undefined => {
    disk.settle();
    return replies.at(-1)?.outcome;
  };
  replica.request({ type: "register", client: "ann", request: 0 }, 0);
  const opened = latest();
  const session = opened?.kind === "ok" ? Number(opened.value) : 0;
  const send = (request: number, command: Json, machine = "kv", firstPending = 1): void =>
    replica.request({ type: "command", client: "ann", session, request, firstPending, machine, command }, 0);
  const call = (...sent: Parameters<typeof send>): Outcome | undefined => {
    send(...sent);
    return latest();
  };
  const read = (key: string) => replica.machines?.query("kv", { op: "read", key });
  return { ...board, send, call, read };
}

function write(key: string, value: Json): Json {
  return { op: "write", key, value };
}

test.each([
  write("b", kilobytes(2)),
  write("a", kilobytes(11)),
  write("b", Array(50).fill({})),
  { op: "append", key: "a", value: kilobytes(2) },
  { op: "append", key: "a", value: "€" },
  { op: "cas", key: "b", value: [null, kilobytes(2)] },
])("given a nearly full board, then write %# is refused and its value is not logged", (command) => {
  const { call, saves } = start();
  call(1, write("a", kilobytes(9)));
  saves.length = 0;
  expect(call(2, command)).toEqual(full);
  expect(JSON.stringify(saves).length).toBeLessThan(400);
});

test("given a data folder above the quota, then it opens, and writes that do not grow the state go on", () => {
  const before = start({ quotaBytes: 100_000 });
  for (const [at, key] of ["a", "b", "c"].entries()) before.call(at + 1, write(key, kilobytes(20)));
  const { call, read } = start({}, before.disk);
  expect(read("c")).toEqual({ ok: true, value: kilobytes(20) });
  expect(call(1, write("d", 1))).toEqual(full);
  expect(call(2, write("a", "y".repeat(20_000)))).toMatchObject(ok);
  expect(call(3, write("a", "short"))).toMatchObject(ok);
  expect(call(4, write("b", null))).toMatchObject(ok);
  expect(call(5, { op: "delete", key: "c" })).toMatchObject(ok);
  expect(call(6, write("d", 1))).toMatchObject(ok);
});

test("given a refused write, when a late copy arrives after a deletion has made room, then it has no effect", () => {
  const { call, read } = start();
  call(1, write("a", kilobytes(9)));
  expect(call(2, write("b", kilobytes(5)))).toEqual(full);
  call(3, { op: "delete", key: "a" });
  expect(call(2, write("b", kilobytes(5)))).toEqual(full);
  expect(read("b")).toEqual({ ok: true, value: null });
});

test("given an executed write that has filled the board, when it is repeated, then it gets its first answer", () => {
  const { call, read } = start();
  const append = { op: "append", key: "a", value: kilobytes(9) };
  expect(call(1, append)).toMatchObject(ok);
  expect(call(1, append)).toMatchObject(ok);
  expect(read("a")).toEqual({ ok: true, value: kilobytes(9) });
});

test("given writes in flight that will fill the board, then the next one must retry, and is refused after them", () => {
  const { send, call, replies, disk } = start();
  for (const request of [1, 2, 3]) send(request, write(`key-${request}`, kilobytes(4)));
  expect(replies.at(-1)).toMatchObject({ request: 3, outcome: { kind: "retry" } });
  disk.settle();
  expect(call(3, write("key-3", kilobytes(4)))).toEqual(full);
  expect(call(5, write("small", 1))).toMatchObject(ok);
});

test("given a full tree, then only the growing steps of a command fail, and clients can still open sessions", () => {
  const { call } = start();
  const create = (path: string, data = ""): Json => ({ op: "create", path, data });
  call(1, { steps: [create("/small"), create("/large", kilobytes(8))] }, "tree");
  const remove = { op: "delete", path: "/small", version: -1 };
  const steps = [
    create("/new", kilobytes(1)),
    { op: "open", timeoutMs: 4_000, password: "secret", identities: [] },
    { op: "multi", operations: [remove, create("/new", kilobytes(1))] },
    { op: "setAcl", path: "/small", acl: [[31, "digest", `ann:${kilobytes(1)}`]], version: -1 },
    create("/small"),
    remove,
  ];
  expect(call(2, { steps }, "tree")).toEqual({
    kind: "ok",
    value: {
      zxid: expect.any(Number),
      results: [
        { error: -125 },
        { session: expect.any(Number) },
        { operations: [{}, { error: -125 }] },
        { error: -125 },
        { error: -110 },
        {},
      ],
    },
  });
});

test("given a session that keeps all its answers, then its commands are refused until it releases them", () => {
  const { call, send, replica } = start({ answerBytesMax: 20_000 });
  call(1, write("a", 1));
  replica.batch(() => {
    for (let request = 2; request < 299; request += 1) send(request, write("a", request));
  });
  expect(call(299, write("a", 0))).toMatchObject(ok);
  expect(call(300, write("a", 0))).toEqual({ kind: "refused", error: refusalErrors.answers });
  expect(call(1, write("a", 0))).toMatchObject(ok);
  expect(call(301, write("a", 1), "kv", 301)).toMatchObject(ok);
});

test("the quota is the smallest one of the members", () => {
  const options = { ...defaultReplicaOptions, quotaBytes: 900 };
  const { replica } = startBoard("pi-1", ["pi-1", "pi-2", "pi-3"], formattedDisk("pi-1"), options);
  replica.quotaReported("pi-2", 500);
  replica.quotaReported("no-member", 100);
  expect(replica.quota?.bytes).toBe(500);
  replica.quotaReported("pi-2", 2_000);
  expect(replica.quota?.bytes).toBe(900);
});

test.each([
  { answerBytesMax: 1_000, own: 30, others: 0, outcome: "refused" },
  { answerBytesMax: 20_000, own: 30, others: 300, outcome: "ok" },
  { answerBytesMax: 20_000, own: 280, others: 100, outcome: "refused" },
  { answerBytesMax: 100_000, own: 280, others: 100, outcome: "ok" },
])(
  "given a limit of $answerBytesMax, $own kept answers and $others of another session, then a command is $outcome",
  ({ answerBytesMax, own, others, outcome }) => {
    const { replica, disk, send, call } = start({ answerBytesMax });
    call(1, write("a", 1));
    replica.request({ type: "register", client: "bob", request: 0 }, 0);
    const bob = { client: "bob", session: replica.status.lastIndex, firstPending: 1, machine: "kv" };
    replica.batch(() => {
      for (let request = 2; request <= own; request += 1) send(request, write("a", 1));
      for (let request = 1; request <= others; request += 1)
        replica.request({ type: "command", ...bob, request, command: write("a", 1) }, 0);
    });
    disk.settle();
    expect(call(own + 1, write("a", 1))?.kind).toBe(outcome);
  },
);

test.each([
  ["fills the board", [write("a", kilobytes(9))], full],
  ["makes room", [write("a", kilobytes(9)), { op: "delete", key: "a" }], ok],
])("given a new leader whose last inherited entry %s, then a write waits for it", (_, inherited, outcome) => {
  const board = startOneOfThree({ quotaBytes: 11_000 });
  const numbers = { client: "ann", session: 1, firstPending: 1, machine: "kv" };
  const log = [
    encodeCommand({ kind: "register", client: "ann", timeMs: 0 }),
    ...inherited.map((command, at) =>
      encodeCommand({ kind: "command", ...numbers, request: at + 1, command, timeMs: 0 }),
    ),
  ];
  replicate(board, log, log.length - 1);
  elect(board);
  for (const _attempt of [1, 2]) {
    board.replica.request({ type: "command", ...numbers, request: 9, command: write("b", kilobytes(5)) }, 0);
    acknowledge(board);
  }
  expect(board.replies.map((reply) => reply.outcome)).toMatchObject([{ kind: "retry" }, outcome]);
});
