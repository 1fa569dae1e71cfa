import { describe, expect, test } from "vitest";
import { treeRules } from "../../device/machine/tree/index.ts";
import { rules } from "../../device/raft/index.ts";
import { simulate } from "../harness.ts";
import { lawful } from "../laws.ts";
import { coordinationRules } from "../services/coordination/rules.ts";

describe("scenarios with the options of an earlier release", () => {
  test("given tell and overhear, then they are called with events and messages", () => {
    const seen = new Set<string>();
    const bench = simulate({
      boards: 3,
      tell: (event) => seen.add(event.kind === "board" ? event.event.type : event.what),
      overhear: ({ type }) => seen.add(type),
    });
    bench.expectOneLeader();
    expect([...seen]).toEqual(expect.arrayContaining(["role", "vote"]));
  });

  test("given rules as an object, then the boards follow them", () => {
    const bench = simulate({ boards: 3, laws: { rules: { ...rules, isLogUpToDate: () => false }, sessionRules: {} } });
    bench.advance("3s");
    expect(bench.boards.map((board) => bench.status(board)?.term)).toEqual([0, 0, 0]);
  });

  test("given rules of membership without those that were added later, then the boards serve", () => {
    const { isRemoved: _isRemoved, isOutnumbered: _isOutnumbered, ...memberRules } = lawful.memberRules;
    const bench = simulate({ boards: 3, laws: { ...lawful, memberRules } });
    expect(bench.boards).toContain(bench.expectReady().board);
    bench.expectAnswer({ op: "write", key: "x", value: 1 });
  });

  test("given snapshotChunkBytes, then a snapshot is sent in parts of that size", () => {
    const parts = new Set<number>();
    const bench = simulate({
      boards: 3,
      raft: { snapshotChunkBytes: 100, snapshotBytesMax: 1_000_000 },
      replica: { snapshotAfterEntries: 5, trailingEntries: 0 },
      onMessage: (message) => message.type === "snapshot" && parts.add(message.part),
    });
    bench.cut(...bench.others(bench.expectReady().board).slice(0, 1));
    for (let key = 0; key < 20; key += 1) bench.expectAnswer({ op: "write", key: `k${key}`, value: "x".repeat(100) });
    bench.advance("10s");
    bench.healAll();
    bench.expectAgreement();
    expect(parts.size).toBeGreaterThan(10);
  });

  test.each([true, false])(
    "given promoteLearners: %s, then that decides whether a new member votes",
    (promoteLearners) => {
      const bench = simulate({ boards: 3, replica: { promoteLearners } });
      const { board } = bench.expectReady();
      const [wiped = ""] = bench.others(board);
      bench.wipe(wiped);
      bench.healAll();
      bench.advance("5s");
      expect(bench.world.board(board).replica?.raft?.configuration.learners).toHaveLength(promoteLearners ? 0 : 1);
    },
  );

  test("given laws with treeRules, then the boards' trees follow them", () => {
    let numbered = 0;
    const nextNumber: typeof treeRules.nextNumber = (...given) => {
      numbered += 1;
      return treeRules.nextNumber(...given);
    };
    const { machines: _, ...same } = lawful;
    const laws = { ...same, ...coordinationRules, treeRules: () => ({ ...treeRules, nextNumber }) };
    const application = { kind: "lock", holdUs: 100_000, sessionUs: 2_000_000, tokens: true } as const;
    const bench = simulate({ boards: 1, clients: 1, laws, workload: { application } });
    bench.work();
    bench.advance("2s");
    expect(numbered).toBeGreaterThan(0);
  });

  test("given slowDisk with a factor, then flushes take that many times as long", () => {
    const bench = simulate({ boards: 1 });
    bench.expectAnswer({ op: "write", key: "x", value: 1 }, { client: "c1" });
    bench.slowDisk("pi-1", 200);
    const before = bench.nowUs;
    bench.expectAnswer({ op: "write", key: "x", value: 2 }, { client: "c1" });
    expect(bench.nowUs - before).toBeGreaterThan(100_000);
  });
});
