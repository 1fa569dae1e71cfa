import { expect, test } from "vitest";
import { startBoard } from "./board.fixture.ts";
import { OutgoingSnapshots } from "./outgoing-snapshots.ts";

test("given a restarted transfer, when the later snapshot is sent, then it has the state as of its own index", () => {
  const { replica, disk } = startBoard("pi-1", ["pi-1"]);
  const { raft, machines } = replica;
  if (raft === null || machines === null) throw new Error("The board must be open.");
  const outgoing = new OutgoingSnapshots(raft, machines, 1_000, 4);
  const message = { type: "snapshot", from: "pi-1", to: "pi-2", term: 1, snapshotTerm: 1, part: 0 } as const;
  const stateAt = (snapshotIndex: number): string | undefined =>
    outgoing.complete({ ...message, snapshotIndex, configuration: raft.configuration })?.data;
  expect(stateAt(1)).not.toContain("alice");
  replica.request({ type: "register", client: "alice", request: 1 }, 0);
  disk.settle();
  expect(stateAt(1)).not.toContain("alice");
  expect(stateAt(2)).toContain("alice");
});

test.each([1, 1_000])(
  "given parts of %i bytes, then each has its offset, and the last of several the size",
  (bytes) => {
    const { replica, disk } = startBoard("pi-1", ["pi-1"]);
    const { raft, machines } = replica;
    if (raft === null || machines === null) throw new Error("The board must be open.");
    replica.request({ type: "register", client: "alice", request: 1 }, 0);
    disk.settle();
    const outgoing = new OutgoingSnapshots(raft, machines, bytes, 4);
    const message = { type: "snapshot", from: "pi-1", to: "pi-2", term: 1, snapshotIndex: 2, snapshotTerm: 1 } as const;
    for (let part = 0, offset = 0, isLast = false; !isLast; part += 1) {
      const sent = outgoing.complete({ ...message, part, configuration: raft.configuration }) ?? expect.unreachable();
      const end = offset + sent.data.length;
      expect([sent.offset, sent.size]).toEqual([offset, sent.isLast && bytes === 1 ? end : undefined]);
      [offset, isLast] = [end, sent.isLast];
    }
  },
);
