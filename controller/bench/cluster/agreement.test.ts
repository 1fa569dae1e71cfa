import { describe, expect, it } from "vitest";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { type BoardStatuses, createAgreement, isAgreed } from "./agreement.ts";

function status(member: string, more: Partial<BoardStatus> = {}): BoardStatus {
  return {
    member,
    role: member === "pi-1" ? "leader" : "follower",
    term: 3,
    leader: "pi-1",
    commitIndex: 9,
    appliedIndex: 9,
    lastIndex: 9,
    voters: ["pi-1", "pi-2", "pi-3"],
    learners: [],
    version: "1",
    carrier: null,
    ...more,
  };
}

function byBoard(statuses: readonly BoardStatus[]): BoardStatuses {
  return new Map(statuses.map((each) => [each.member.split(".")[0] ?? "", each]));
}

function agreed(...statuses: readonly BoardStatus[]): boolean {
  return isAgreed(byBoard(statuses));
}

const three = [status("pi-1"), status("pi-2"), status("pi-3")] as const;

describe("agreement of the boards, by their statuses", () => {
  it("given that all boards follow one leader and have its whole log, then they agree", () => {
    expect(agreed(...three)).toBe(true);
  });

  it.each([
    ["no board leads", [status("pi-1", { role: "candidate" }), three[1], three[2]]],
    ["a board does not answer", [three[0], three[1]]],
    ["a board follows in an earlier term", [three[0], three[1], status("pi-3", { term: 2 })]],
    ["a board lacks entries", [three[0], three[1], status("pi-3", { lastIndex: 8, commitIndex: 8, appliedIndex: 8 })]],
    ["a board has not applied them yet", [three[0], three[1], status("pi-3", { appliedIndex: 8 })]],
    ["the leader's last entry is not committed", [status("pi-1", { lastIndex: 10 }), three[1], three[2]]],
    ["a board is back with a new identity that does not vote yet", [three[0], three[1], status("pi-3.a")]],
  ])("given that %s, then they do not agree", (_, statuses) => {
    expect(agreed(...statuses)).toBe(false);
  });

  it("given a client that keeps writing, then they agree once the slowest has what the leader of the term had at first", () => {
    const agree = createAgreement();
    const at = (term: number, lastIndex: number) =>
      byBoard(three.map(({ member }, lag) => status(member, { term, lastIndex, appliedIndex: lastIndex - lag })));
    expect([at(3, 10), at(4, 20), at(4, 21), at(4, 22)].map(agree)).toEqual([false, false, false, true]);
  });

  it("given a former leader that has not stepped down yet, then the later term counts", () => {
    const former = status("pi-2", { role: "leader", term: 2, leader: "pi-2" });
    expect(agreed(three[0], former, three[2])).toBe(false);
    expect(agreed(...three, status("pi-4", { role: "leader", term: 2 }))).toBe(true);
  });
});
