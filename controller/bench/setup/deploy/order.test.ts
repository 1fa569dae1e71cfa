import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { metadataWith } from "../../../../device/removal/metadata.fixture.ts";
import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { type BoardStatuses, isInAgreement } from "../../cluster/agreement.ts";
import { effectsOfRestart, hasCaughtUp, inOrder, isLeader, successorOf, whyNotWithout } from "./order.ts";

const five = ["a", "b", "c", "d", "e"];

/** The statuses of boards of which the first leads in term 3, and all follow. */
function statusesOf(
  boards: readonly string[],
  changes: Readonly<Record<string, Partial<BoardStatus> | null>> = {},
): BoardStatuses {
  const entries = boards.flatMap((board, at): readonly (readonly [string, BoardStatus])[] => {
    const change = changes[board];
    if (change === null) return [];
    return [[board, { ...statusOf(board, at === 0, boards), ...change }]];
  });
  return new Map(entries);
}

function statusOf(member: string, leads: boolean, voters: readonly string[]): BoardStatus {
  const indexes = { commitIndex: 10, appliedIndex: 10, lastIndex: 10 };
  const role = leads ? "leader" : "follower";
  const rest = { learners: [], version: "1.0.0", carrier: true };
  return { member, role, term: 3, leader: voters[0] ?? null, voters, ...indexes, ...rest };
}

describe("given five boards that agree", () => {
  it("then followers are updated first, in the order of the bench, and the leader last", () => {
    expect(inOrder(five, statusesOf(five))).toEqual(["b", "c", "d", "e", "a"]);
  });

  it("when one of them takes no part, then it is updated first", () => {
    expect(inOrder(five, statusesOf(five, { d: null }))).toEqual(["d", "b", "c", "e", "a"]);
  });

  it("when followers are behind, then they are updated first, and no board that a majority needs is restarted", () => {
    const behind = (index: number) => ({ appliedIndex: index, lastIndex: index });
    const statuses = statusesOf(five, { d: behind(7), e: behind(3) });
    expect(inOrder(five, statuses)).toEqual(["e", "d", "b", "c", "a"]);
    expect(whyNotWithout("b", statuses, 10)).toContain("because d, e have not caught up");
    expect(whyNotWithout("e", statuses, 10)).toBe(null);
  });

  it("when two are away, then no other may be restarted, but those may", () => {
    const statuses = statusesOf(five, { d: null, e: { role: "candidate" } });
    expect(whyNotWithout("b", statuses)).toBe(
      "Without b at least 3 of 5 boards must agree on a leader, and d, e do not.",
    );
    expect([whyNotWithout("d", statuses), whyNotWithout("e", statuses)]).toEqual([null, null]);
  });

  it("when one follows a leader of the past, then it is not in agreement", () => {
    expect(isInAgreement("b", statusesOf(five, { b: { term: 2 } }))).toBe(false);
    expect(isInAgreement("b", statusesOf(five, { b: { leader: "c" } }))).toBe(false);
  });

  it("when a deposed leader still reports that it leads, then the one of the later term counts", () => {
    const statuses = statusesOf(five, { c: { role: "leader", term: 4, leader: "c" } });
    expect(isLeader("c", statuses)).toBe(true);
    expect(whyNotWithout("b", statuses)).toContain("a, d, e do not");
  });

  it("when the leader hands over, then to the follower with the longest log", () => {
    const statuses = statusesOf(five, {
      b: { lastIndex: 12 },
      c: { lastIndex: 11 },
      d: { role: "candidate", lastIndex: 20 },
    });
    expect(successorOf("a", statuses)).toBe("b");
  });

  it("when a board has not applied all yet, then it has not caught up", () => {
    const statuses = statusesOf(five, { b: { appliedIndex: 9 } });
    expect([hasCaughtUp("b", statuses, 10), hasCaughtUp("c", statuses, 10)]).toEqual([false, true]);
  });
});

it("given a cluster of two, then neither may be restarted, and the reason is given", () => {
  expect(whyNotWithout("b", statusesOf(["a", "b"]))).toContain("stops while any of its boards is down");
});

it("given no leader, then no board may be restarted", () => {
  expect(whyNotWithout("a", statusesOf(five, { a: { role: "candidate" } }))).toBe("No board leads.");
});

it("given a board that took a new identity, then it is known by its name", () => {
  const statuses = statusesOf(["a", "b", "c"], {
    a: { voters: ["a", "b.00000001", "c"] },
    b: { member: "b.00000001" },
  });
  expect([isInAgreement("b", statuses), whyNotWithout("c", statuses)]).toEqual([true, null]);
});

it("given any bench in any state, then a board that may be restarted leaves a majority that agrees", async () => {
  const states = fc.array(fc.constantFrom<"well" | "away" | "candidate" | "old">("well", "away", "candidate", "old"), {
    minLength: 1,
    maxLength: 7,
  });
  await fc.assert(
    fc.property(states, (rest) => {
      const boards = ["a", ...rest.map((_, at) => `b${at}`)];
      const changes = { away: null, candidate: { role: "candidate" }, old: { term: 2 }, well: {} } as const;
      const statuses = statusesOf(boards, Object.fromEntries(rest.map((state, at) => [`b${at}`, changes[state]])));
      for (const board of boards) {
        const others = boards.filter(
          (each) => each !== board && (each === "a" || rest[boards.indexOf(each) - 1] === "well"),
        );
        expect(whyNotWithout(board, statuses) === null).toBe(others.length > boards.length / 2);
      }
    }),
  );
});

it("a restart waits for a replica that is catching up, and names a topic that it must pause", () => {
  const { topics, register } = metadataWith({ three: [1, 2, 3], one: [4] });
  const effects = (board: string) => effectsOfRestart(board, statusesOf(five), topics);
  expect(effects("b")).toEqual({ obstacle: null, pause: null });
  register("c");
  expect(effects("b").obstacle).toBe("b is needed for topic three (partition 0), until the replicas on c are in sync.");
  expect(effects("c")).toEqual({ obstacle: null, pause: null });
  expect(effects("d")).toEqual({ obstacle: null, pause: expect.stringContaining("topic one") });
});
