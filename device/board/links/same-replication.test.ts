import { expect, test } from "vitest";
import type { BoardStatus } from "../../transport/envelope.ts";
import { SameReplication } from "./same-replication.ts";

function createBoard(own: "push" | "pull") {
  const reasons: string[] = [];
  const same = new SameReplication(own, (_, reason) => reasons.push(reason));
  const note = (setting: Pick<BoardStatus, "replication"> | null): boolean => {
    const indexes = { term: 1, commitIndex: 0, appliedIndex: 0, lastIndex: 0 };
    const rest = { member: "b", leader: null, voters: [], learners: [], version: "1", carrier: null };
    const status = setting && ({ role: "follower", ...indexes, ...rest, ...setting } as const);
    same.note({ from: "b", boot: 1, seq: 1, connection: 1, online: status !== null, status });
    return same.includes("b");
  };
  return { note, reasons };
}

test("given a board of the other kind, then it is reported once, and is left out until it changes", () => {
  const { note, reasons } = createBoard("push");
  const pull = { replication: "pull" } as const;
  expect([pull, pull, null, { replication: "push" } as const].map(note)).toEqual([false, false, true, true]);
  expect(reasons).toEqual([expect.stringMatching(/^b uses pull replication, and this board uses push/)]);
});
