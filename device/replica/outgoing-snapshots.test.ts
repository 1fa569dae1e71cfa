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
