import { expect, test } from "vitest";
import { createMachineHost } from "../machine/host.ts";
import { encodeCommand } from "../machine/log-command.ts";
import { createMachines } from "../machine/machines.ts";
import { type Entry, simpleConfiguration } from "../raft/index.ts";
import { startBoard } from "./board.fixture.ts";

/** Creates the follower pi-2 of three boards. The leader of term 1 is pi-1. */
const follower = () => startBoard("pi-2", ["pi-1", "pi-2", "pi-3"]);

const fromLeader = { from: "pi-1", to: "pi-2", term: 1 } as const;
const registration: Entry = {
  kind: "command",
  index: 1,
  term: 1,
  data: encodeCommand({ kind: "register", client: "alice", timeMs: 0 }),
};
const writing: Entry = {
  kind: "command",
  index: 2,
  term: 1,
  data: encodeCommand({
    kind: "command",
    client: "alice",
    session: 1,
    request: 2,
    firstPending: 2,
    machine: "kv",
    command: { op: "write", key: "x", value: "new" },
    timeMs: 0,
  }),
};

test("given a read index that is not applied yet, when the leader confirms the read, then the answer waits until it is applied", () => {
  const { replica, disk, sent, replies } = follower();
  const entries = [registration, writing];
  replica.receive({ ...fromLeader, type: "append", prevIndex: 0, prevTerm: 0, entries, commit: 1 });
  disk.settle();
  const query = { op: "read", key: "x" };
  replica.request({ type: "query", client: "bob", request: 1, machine: "kv", query, mode: "linearizable" }, 0);
  const asked = sent.find((message) => message.type === "readIndex");
  if (asked === undefined) throw new Error("The follower must ask its leader for the read index.");
  replica.receive({ ...fromLeader, type: "readIndexReply", read: asked.read, index: 2 });
  expect(replies).toEqual([]);
  replica.receive({ ...fromLeader, type: "heartbeat", commit: 2, match: 2, round: 1 });
  expect(replies).toEqual([{ client: "bob", request: 1, outcome: { kind: "ok", value: "new" } }]);
});

test("given a confirmed read, when a snapshot covers its read index, then it is answered without waiting for another entry", () => {
  const { replica, disk, sent, replies } = follower();
  replica.receive({ ...fromLeader, type: "heartbeat", commit: 0, match: 0, round: 1 });
  const query = { op: "read", key: "x" };
  replica.request({ type: "query", client: "bob", request: 1, machine: "kv", query, mode: "linearizable" }, 0);
  const asked = sent.find((message) => message.type === "readIndex");
  if (asked === undefined) throw new Error("The follower must ask its leader for the read index.");
  replica.receive({ ...fromLeader, type: "readIndexReply", read: asked.read, index: 2 });
  const leader = createMachineHost({ machines: createMachines });
  for (const entry of [registration, writing]) if (entry.kind === "command") leader.apply(entry.index, entry.data);
  const state = leader.snapshot(1_000_000).next().value;
  if (state === undefined) throw new Error("A snapshot has at least one part.");
  const configuration = simpleConfiguration(["pi-1", "pi-2", "pi-3"]);
  const snapshot = { snapshotIndex: 2, snapshotTerm: 1, configuration, part: 0 };
  replica.receive({ ...fromLeader, type: "snapshot", ...snapshot, ...state });
  disk.settle();
  expect(replies).toEqual([{ client: "bob", request: 1, outcome: { kind: "ok", value: "new" } }]);
});

test("given a confirmed read that waits for an entry, when the leader is gone, then the client is asked to retry", () => {
  const { replica, sent, replies } = follower();
  replica.receive({ ...fromLeader, type: "heartbeat", commit: 0, match: 0, round: 1 });
  const query = { op: "read", key: "x" };
  replica.request({ type: "query", client: "bob", request: 1, machine: "kv", query, mode: "linearizable" }, 0);
  const asked = sent.find((message) => message.type === "readIndex");
  if (asked === undefined) throw new Error("The follower must ask its leader for the read index.");
  replica.receive({ ...fromLeader, type: "readIndexReply", read: asked.read, index: 2 });
  expect(replica.pending).toMatchObject({ requests: 1, requestPlaces: 1 });
  replica.boardGone("pi-1");
  expect(replies).toMatchObject([{ client: "bob", request: 1, outcome: { kind: "retry" } }]);
  expect(replica.pending).toMatchObject({ requests: 0, requestPlaces: 0 });
});
