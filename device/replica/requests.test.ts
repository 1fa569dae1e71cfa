import { expect, onTestFinished, test, vi } from "vitest";
import { createMachineHost } from "../machine/host.ts";
import { createKeyValue } from "../machine/key-value.ts";
import { simpleConfiguration } from "../raft/index.ts";
import { Cluster } from "../raft/scripted/cluster.ts";
import { elect, startBoard, startOneOfThree } from "./board.fixture.ts";
import { defaultReplicaOptions } from "./options.ts";
import { Quota } from "./quota.ts";
import { Requests } from "./requests.ts";

test.each([
  { mode: "lease", answered: 1 },
  { mode: "linearizable", answered: 0 },
] as const)(
  "given a leader with a lease, when a $mode read arrives, then $answered is answered without a majority",
  ({ mode, answered }) => {
    const cluster = new Cluster({ initial: simpleConfiguration(["a", "b", "c"]), options: { leaseReads: true } });
    cluster.elect("a");
    const raft = cluster.raft("a");
    const machines = createMachineHost({ machines: () => [createKeyValue()] });
    const requests = new Requests({
      handover: { isRunning: false, chosen: () => undefined },
      raft,
      machines,
      guard: { whyNotServing: null },
      quota: new Quota(raft, machines, defaultReplicaOptions, new Map()),
      wire: {},
      recordActivity: () => true,
      reply: () => undefined,
      wallMs: () => 0,
      pending: { requestsMax: 10, bytesMax: 100 },
    });
    const query = { op: "read", key: "x" };
    requests.handle({ type: "query", client: "alice", request: 1, machine: "kv", query, mode }, 0);
    expect(raft.drain()?.reads).toHaveLength(answered);
  },
);

test("given appends whose saves complete one after the other, then each is acknowledged when its own save completes", () => {
  const { replica, disk, sent } = startBoard("pi-2", ["pi-1", "pi-2", "pi-3"]);
  const acknowledged = (): readonly number[] =>
    sent.flatMap((message) => (message.type === "appendAccepted" ? [message.matchIndex] : []));
  for (const index of [1, 2]) {
    const entries = [{ kind: "empty", index, term: 1 }] as const;
    const previous = { prevIndex: index - 1, prevTerm: index - 1 };
    replica.receive({ type: "append", from: "pi-1", to: "pi-2", term: 1, ...previous, entries, commit: 0 });
  }
  disk.step();
  expect(acknowledged()).toEqual([1]);
  disk.settle();
  expect(acknowledged()).toEqual([1, 2]);
});

test.each([
  { value: "text", firstPending: 2, parses: 0, stored: "text" },
  { value: [-0], firstPending: 2, parses: 1, stored: [0] },
  { value: "text", firstPending: 3, parses: 1, stored: null },
])("a leader parses its own entry only if the result could differ: %j", ({ value, firstPending, parses, stored }) => {
  const { replica, disk } = startBoard("pi-1", ["pi-1"]);
  replica.request({ type: "register", client: "alice", request: 1 }, 0);
  const numbers = { session: replica.status.lastIndex, request: 2, firstPending };
  disk.settle();
  const parse = vi.spyOn(JSON, "parse");
  onTestFinished(() => parse.mockRestore());
  const command = { op: "write", key: "x", value };
  replica.request({ type: "command", client: "alice", ...numbers, machine: "kv", command }, 0);
  command.value = "changed by its sender";
  disk.settle();
  expect(parse).toHaveBeenCalledTimes(parses);
  expect(replica.machines?.query("kv", { op: "read", key: "x" })).toEqual({ ok: true, value: stored });
});

const numbers = { client: "alice", request: 1, machine: "kv" };
const writing = {
  type: "command",
  ...numbers,
  session: 1,
  firstPending: 1,
  command: { op: "write", key: "x", value: 1 },
};
const reading = { type: "query", ...numbers, query: { op: "read", key: "x" }, mode: "linearizable" };
const transfer = { type: "transfer", ...numbers, to: "pi-2" };

test.each([
  ["a write", "retry", writing],
  ["a read", "retry", reading],
  ["a transfer", "retry", transfer],
  ["a membership change", "retry", { type: "changeMembers", ...numbers, voters: ["pi-1"], learners: [] }],
  ["an invalid command", "refused", { ...writing, command: { op: "fly" } }],
  ["a stale read", "ok", { ...reading, mode: "stale" }],
  ["an invalid stale read", "refused", { ...reading, mode: "stale", query: { op: "fly" } }],
])("given no leader, then %s is answered at once with %s", (_, kind, request) => {
  const { replica, replies } = startOneOfThree();
  replica.request(request, 0);
  expect(replies).toMatchObject([{ client: "alice", request: 1, outcome: { kind } }]);
  expect(replica.pending?.requests).toBe(0);
});

test.each([writing, reading])(
  "given copies of a pending $type, when the leader is deposed, then only the last route gets a reply",
  (request) => {
    const routes: number[] = [];
    const board = elect(startOneOfThree({}, { wire: { reply: (via) => routes.push(via) } }));
    for (const via of [0, 1, 2]) board.replica.request(request, via);
    expect(board.replica.pending?.requests).toBe(1);
    board.replica.receive({ type: "heartbeat", from: "pi-2", to: "pi-1", term: 2, commit: 0, match: 0, round: 1 });
    board.disk.settle();
    expect(routes).toEqual([2]);
    expect(new Set(Object.values(board.replica.pending))).toEqual(new Set([0]));
  },
);

test("given a client whose reads fill its share, then only its own further reads must be repeated", () => {
  const { replica, replies } = elect(startOneOfThree({ pendingRequestsMax: 4 }));
  for (const request of [1, 2, 3]) replica.request({ ...reading, request }, 0);
  replica.request({ ...reading, client: "bob" }, 0);
  expect(replies).toMatchObject([
    { request: 3, outcome: { kind: "retry", error: expect.stringMatching(/overloaded/) } },
  ]);
});
