import { expect, test } from "vitest";
import { SeenLogs } from "./seen-logs.ts";

test("given pull, then a follower's log grows with its fetches, but not with one that may diverge or still flushes", () => {
  const ends = new Map<string, string>();
  const logs = new SeenLogs({
    readLog: (member, { lastIndex, commitIndex }) => void ends.set(member, `${lastIndex}, committed ${commitIndex}`),
    truncateLog: () => undefined,
  });
  const header = { term: 2, commit: 0, round: 1 };
  const wanted = { isFlushing: false, snapshotIndex: 0, heldParts: 0 };
  const fetch = { type: "fetch", from: "b", to: "a", ...header, prevIndex: 2, prevTerm: 2, ...wanted } as const;
  const answer = { type: "fetchReply", from: "a", to: "b", ...header, prevIndex: 1, prevTerm: 1, match: 1 } as const;
  logs.add({ ...fetch, prevIndex: 5, prevTerm: 1 }, 0);
  logs.add({ ...answer, entries: [{ kind: "empty", index: 2, term: 2 }] }, 1);
  logs.add({ ...fetch, isFlushing: true }, 2);
  expect(Object.fromEntries(ends)).toEqual({ a: "2, committed 0", b: "1, committed 0" });
  logs.add(fetch, 3);
  expect(ends.get("b")).toBe("2, committed 0");
  logs.add({ ...answer, prevIndex: 2, prevTerm: 2, entries: [], commit: 2, match: 2 }, 4);
  expect(Object.fromEntries(ends)).toEqual({ a: "2, committed 2", b: "2, committed 2" });
});
