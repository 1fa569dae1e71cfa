import { describe, expect, it } from "vitest";
import { leaderOf } from "../cluster/agreement.ts";
import type { BoardRow } from "../cluster/board-table.ts";
import { ChangeReporter } from "./change-reporter.ts";

function line(board: string, role: "leader" | "follower", term: number, presence: BoardRow["presence"] = "online") {
  const status = {
    member: board,
    role,
    term,
    leader: null,
    commitIndex: 0,
    appliedIndex: 0,
    lastIndex: 0,
    voters: [],
    learners: [],
    version: "1",
    carrier: true,
  } as const;
  return { board, presence, status, lastSeenMs: 0, brokers: [] } satisfies BoardRow;
}

function observe(reporter: ChangeReporter, rows: readonly ReturnType<typeof line>[], nowMs: number): void {
  const leader = leaderOf(new Map(rows.map(({ board, status }) => [board, status])));
  reporter.leader(leader === null ? null : { board: leader.member, term: leader.term }, nowMs);
  reporter.boards(rows, nowMs);
}

function sentencesOf(run: (reporter: ChangeReporter) => void): readonly string[] {
  const sentences: string[] = [];
  run(new ChangeReporter((sentence) => sentences.push(sentence)));
  return sentences;
}

const port = { board: "pi-3", cable: "pi-3", how: "its switch port", isCommanded: false } as const;

describe("the changes of a running cluster", () => {
  it("given a leader's cable that a person pulls, then it names the old leader, the new one, the time between, and how long clients waited", () => {
    expect(
      sentencesOf((reporter) => {
        observe(reporter, [line("pi-1", "follower", 7), line("pi-3", "leader", 7)], 0);
        reporter.cable({ ...port, up: false }, 1_000);
        observe(reporter, [line("pi-1", "leader", 8), line("pi-3", "leader", 7)], 1_610);
        reporter.clientsWaited(720);
        observe(reporter, [line("pi-1", "leader", 8), line("pi-3", "leader", 7, "silent")], 2_000);
        reporter.cable({ ...port, up: true }, 6_000);
        observe(reporter, [line("pi-1", "leader", 8), line("pi-3", "follower", 8)], 6_100);
        reporter.wasOut("pi-3", 5_004);
      }),
    ).toEqual([
      "pi-3 leads term 7",
      "cable of pi-3 pulled (its switch port is down); pi-3 led term 7",
      "pi-1 leads term 8 after 0.61 s",
      "clients waited 0.72 s",
      "cable of pi-3 plugged in after 5.00 s",
      "pi-3 is back",
      "pi-3 recorded that its cable was out for 5.00 s",
    ]);
  });

  it("given a cut by a program, then the reporter does not attribute it to a person", () => {
    expect(
      sentencesOf((reporter) => {
        reporter.cable({ ...port, isCommanded: true, up: false }, 0);
        reporter.cable({ ...port, isCommanded: true, up: false }, 100);
        reporter.cable({ ...port, isCommanded: true, up: true }, 2_500);
      }),
    ).toEqual(["cable of pi-3 cut (its switch port is down)", "cable of pi-3 healed after 2.50 s"]);
  });

  it("given a board that became silent, then the reporter says so once, and names the previous leader", () => {
    expect(
      sentencesOf((reporter) => {
        observe(reporter, [line("pi-1", "follower", 1), line("pi-3", "leader", 1)], 0);
        observe(reporter, [line("pi-1", "leader", 2), line("pi-3", "leader", 1)], 500);
        observe(reporter, [line("pi-1", "leader", 2), line("pi-3", "leader", 1, "offline")], 1_500);
        observe(reporter, [line("pi-1", "leader", 2), line("pi-3", "leader", 1, "silent")], 1_600);
        observe(reporter, [line("pi-1", "leader", 2), line("pi-3", "follower", 2)], 3_000);
      }),
    ).toEqual([
      "pi-3 leads term 1",
      "pi-1 leads term 2; pi-3 led term 1",
      "pi-3 is silent: its cable, its power, or its process",
      "pi-3 is back",
    ]);
  });

  it("given a broker that cannot be reached, then the reporter names it, and says nothing about the boards behind it", () => {
    expect(
      sentencesOf((reporter) => {
        observe(reporter, [line("pi-1", "leader", 1)], 0);
        reporter.broker("broker", true);
        reporter.broker("broker", false);
        reporter.broker("broker", false);
        observe(reporter, [line("pi-1", "leader", 1, "unknown")], 100);
        reporter.broker("broker", true);
        observe(reporter, [line("pi-1", "leader", 1)], 200);
      }),
    ).toEqual(["pi-1 leads term 1", "broker cannot be reached from this machine", "broker can be reached again"]);
  });
});
