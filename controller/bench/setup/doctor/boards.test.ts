import { describe, expect, it } from "vitest";
import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { type BoardReport, judgeBoard, judgeCluster } from "./boards.ts";
import type { Finding } from "./finding.ts";

describe("a board", () => {
  const status: BoardStatus = {
    member: "pi-1",
    role: "follower",
    term: 3,
    leader: "pi-2",
    commitIndex: 9,
    appliedIndex: 9,
    lastIndex: 9,
    voters: ["pi-1", "pi-2"],
    learners: [],
    version: "1.2.0",
    carrier: true,
  };
  const clock = { upMs: 3_600_000, aheadMs: 4, uncertaintyMs: 2 };
  const well: BoardReport = { board: "pi-1", presence: "online", status, clock, linkDrops: 0 };

  it("given one that answers and has our version, then it is ok", () => {
    expect(judgeBoard(well, "1.2.0", "service")).toMatchObject([{ condition: "ok", what: "online (version 1.2.0)" }]);
  });

  it.each<[string, BoardReport, string, RegExp]>([
    ["that no broker has reported", { ...well, presence: "unknown" }, "wrong", /no broker has ever reported it/],
    ["that is offline", { ...well, presence: "offline" }, "wrong", /offline/],
    ["with other keys", { ...well, presence: "offline", hasOtherKeys: true }, "wrong", /answers with other keys/],
    ["that does not answer", { ...well, clock: null }, "wrong", /does not answer/],
    ["that has stopped", { ...well, status: { ...status, role: "stopped" } }, "wrong", /impossible/],
    ["with an empty card", { ...well, status: { ...status, role: "joining" } }, "warning", /data directory is empty/],
    [
      "of another version",
      { ...well, status: { ...status, version: "1.1.0" } },
      "warning",
      /version 1\.1\.0, and this machine 1\.2\.0/,
    ],
    ["without carrier", { ...well, status: { ...status, carrier: false } }, "warning", /no carrier/],
    ["with an expired certificate", { ...well, status: { ...status, keysExpireAtMs: 0 } }, "wrong", /expired on 1970/],
    ["that has recorded under-voltage", { ...well, underVoltage: "earlier" }, "warning", /under-voltage/],
    ["that sends no flight records", { ...well, records: [] }, "unchecked", /flapping link/],
    ["whose link flaps", { ...well, linkDrops: 4 }, "warning", /link flaps/],
    ["that has only started", { ...well, clock: { ...clock, upMs: 400 } }, "warning", /less than 30 s ago/],
  ])("given one %s, then that is reported", (_words, report, condition, what) => {
    expect(judgeBoard(report, "1.2.0", "service")).toMatchObject([{ condition, what: expect.stringMatching(what) }]);
  });

  it("given boards that pull and one that pushes, then they are named", () => {
    const pulling = (member: string): BoardReport => ({
      ...well,
      board: member,
      status: { ...status, member, replication: "pull" },
    });
    expect(judgeCluster([well, pulling("pi-2"), pulling("pi-3.5e0c11d2")])[0]).toMatchObject({
      condition: "wrong",
      what: expect.stringMatching(/pi-2 and pi-3 use pull; pi-1 uses push$/),
    });
  });

  it("given a board that is not a service, then the advice names no service's log", () => {
    const [finding] = judgeBoard({ ...well, presence: "offline" }, "1.2.0", "process");
    expect(finding?.advice).toMatch(/DIR\/logs/);
    expect(finding?.advice).not.toMatch(/journalctl/);
  });

  describe("without a time server", () => {
    const dayMs = 86_400_000;
    const withClocks = (...aheadMs: readonly number[]): readonly BoardReport[] =>
      aheadMs.map((each, at) => ({ ...well, board: `pi-${at + 1}`, clock: { ...clock, aheadMs: each } }));
    const clocksOf = (reports: readonly BoardReport[]) => judgeCluster(reports).find(({ where }) => where === "clocks");

    it("given clocks that are days behind, then the boards are ok, and the difference is reported", () => {
      const reports = withClocks(-3 * dayMs, -3 * dayMs + 9_000);
      expect(conditionsOf(reports.flatMap((each) => judgeBoard(each, "1.2.0", "service")))).toEqual(["ok", "ok"]);
      expect(clocksOf(reports)).toMatchObject({
        condition: "ok",
        what: expect.stringContaining("3 days behind"),
        remarks: [],
      });
    });

    it.each([
      ["differ by minutes", [-dayMs, 600_000 - dayMs], "pi-2 is 10 min ahead of that of pi-1"],
      ["are all ahead", [dayMs, dayMs + 9_000], "pi-2 is 24 h ahead of that of this machine"],
    ])("given clocks that %s, then a warning names what that harms", (_, aheadMs, what) => {
      expect(clocksOf(withClocks(...aheadMs))).toMatchObject({
        condition: "warning",
        what: expect.stringContaining(what),
        advice: expect.stringContaining("absolute expiry times in the cache"),
      });
    });

    it("given a difference within its uncertainty, then it is not reported", () => {
      expect(clocksOf([{ ...well, clock: { ...clock, aheadMs: 1_300, uncertaintyMs: 700 } }])).toBeUndefined();
    });
  });

  it("given two versions and no leader, then both are reported", () => {
    const other = { ...well, board: "pi-2", status: { ...status, version: "1.1.0" } };
    expect(judgeCluster([well, other])).toMatchObject([
      { condition: "warning", what: expect.stringContaining("pi-1 1.2.0 and pi-2 1.1.0") },
      { condition: "wrong", where: "leader" },
    ]);
  });

  it("given two that report to lead, then the one with the later term counts", () => {
    const leader = (board: string, term: number): BoardReport => ({
      ...well,
      board,
      status: { ...status, member: board, role: "leader", term },
    });
    expect(judgeCluster([leader("pi-1", 3), leader("pi-2", 4)])).toMatchObject([
      { condition: "ok", what: "pi-2, term 4" },
    ]);
  });

  it.each([
    [12_300_000, { condition: "ok", what: "12.3 of 64.0 MB are used" }],
    [63_000_000, { condition: "warning", advice: expect.stringContaining('"quotaMegabytes" for pi-2 ') }],
  ])("given a state of %d bytes, then it is compared with the quota of the smallest board", (stateBytes, finding) => {
    const space = { stateBytes, quotaBytes: 64e6, ownQuotaBytes: 64e6 };
    const large = { ...status, role: "leader", space: { ...space, ownQuotaBytes: 1e9 } } as const;
    const small = { ...well, board: "pi-2", status: { ...status, member: "pi-2", space } };
    expect(judgeCluster([{ ...well, status: large }, small])).toMatchObject([{ where: "leader" }, finding]);
  });
});

function conditionsOf(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ condition }) => condition);
}
