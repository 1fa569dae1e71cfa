import { describe, expect, test } from "vitest";
import { LogMirror } from "./log-mirror.ts";
import { VoteChecks } from "./vote-checks.ts";

describe("a vote for a board that saved no vote for itself in that term", () => {
  function voteAfter(type: "vote" | "preVote") {
    const checks = new VoteChecks(new Set());
    const log = new LogMirror();
    checks.saving("b", 15, "b", log);
    // Board a asks for term 14 and learns of term 15 in one turn, so it saves only the later term.
    checks.saving("a", 15, null, log);
    checks.sent({ type, term: 14, from: "a", to: "c", lastIndex: 0, lastTerm: 0, transfer: false }, log);
    return checks.saving("c", 14, "a", log);
  }

  test("is right if that board requested votes", () => {
    expect(voteAfter("vote")).toBeNull();
  });

  test("is wrong if that board requested only pre-votes", () => {
    expect(voteAfter("preVote")).toMatchObject({ invariant: "votes are for candidates" });
  });
});
