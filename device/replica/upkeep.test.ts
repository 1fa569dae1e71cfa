import { describe, expect, test, vi } from "vitest";
import type { Json } from "../json.ts";
import { createMachineHost } from "../machine/host.ts";
import { decodeCommand, encodeCommand, type LogCommand } from "../machine/log-command.ts";
import { createMachines } from "../machine/machines.ts";
import type { RoleName } from "../raft/index.ts";
import { Upkeep, upkeepRules } from "./upkeep.ts";

const timeoutMs = 4_000;

/** A leader whose proposals are committed at once, unless a test holds them back. */
function leader(rules = upkeepRules) {
  const machines = createMachineHost({ machines: createMachines });
  const proposals: (LogCommand | null)[] = [];
  const onActive = vi.fn();
  let nowUs = 0;
  const raft = {
    role: "leader" as RoleName,
    term: 1,
    commitIndex: 0,
    commits: true,
    termAt: () => raft.term,
    propose(data: string) {
      proposals.push(decodeCommand(data));
      if (raft.commits) apply(data);
      return { ok: true, index: raft.commitIndex, term: raft.term } as const;
    },
  };
  function apply(data: string) {
    raft.commitIndex += 1;
    return machines.apply(raft.commitIndex, data);
  }
  const upkeep = new Upkeep({
    raft,
    machines,
    clock: { monotonicUs: () => nowUs, wallMs: () => nowUs / 1_000 },
    rules,
    onActive,
  });
  apply(encodeCommand({ kind: "register", client: "c", timeMs: 0 }));
  let request = 0;
  return {
    raft,
    upkeep,
    proposals,
    onActive,
    open(): number {
      request += 1;
      const command: Json = { steps: [{ op: "open", timeoutMs, password: "", identities: [] }] };
      const entry = { client: "c", session: 1, request, firstPending: request, machine: "tree", command, timeMs: 0 };
      apply(encodeCommand({ kind: "command", ...entry }));
      return raft.commitIndex * 65_536;
    },
    report: (sessions: readonly number[]) =>
      upkeep.recordActivity({
        type: "query",
        client: "c",
        request: 1,
        machine: "tree",
        query: { op: "active", sessions },
        mode: "linearizable",
      }),
    pass(ms: number): void {
      for (const endUs = nowUs + ms * 1_000; nowUs < endUs;) {
        nowUs += 50_000;
        upkeep.wake(nowUs);
      }
    },
  };
}

describe("given a leader with sessions", () => {
  test("when one is reported and the other is not, then only the silent one expires, after its timeout", () => {
    const { open, report, pass, proposals } = leader();
    const [active, silent] = [open(), open()];
    for (let ms = 0; ms < 4_000; ms += 1_000) {
      expect(report([active])).toBe(true);
      pass(1_000);
    }
    expect(proposals).toEqual([]);
    report([active]);
    pass(600);
    expect(proposals).toMatchObject([{ kind: "upkeep", machine: "tree", command: { expire: [silent], remove: [] } }]);
  });

  test("when another term begins, then each session gets its full timeout again", () => {
    const { raft, open, pass, proposals, onActive } = leader();
    const session = open();
    pass(3_900);
    raft.term = 2;
    pass(4_000);
    expect(proposals).toEqual([]);
    expect(onActive.mock.calls, "once in each term").toEqual(Array(2).fill([session, 0]));
    pass(600);
    expect(proposals).toHaveLength(1);
  });

  test("when it has not committed an entry of its term, then it ends no session", () => {
    const { raft, open, pass, proposals } = leader();
    open();
    raft.termAt = () => 0;
    pass(20_000);
    expect(proposals).toEqual([]);
  });

  test("when a session is about to end, then a report of it must be repeated, and the session ends only once", () => {
    const { raft, open, report, pass, proposals } = leader();
    const session = open();
    raft.commits = false;
    pass(10_000);
    expect(proposals).toHaveLength(1);
    expect(report([session])).toBe(false);
  });

  test("when it no longer leads, then it confirms no report, since the new leader has not received it", () => {
    const { raft, open, report } = leader();
    const session = open();
    raft.role = "follower";
    expect(report([session])).toBe(false);
    expect(report([])).toBe(false);
  });

  test("when the rules count the silence before its term, then it ends sessions that are active", () => {
    const { open, pass, proposals } = leader({ ...upkeepRules, silentSinceUs: (last) => last ?? -10_000_000 });
    open();
    pass(300);
    expect(proposals).toHaveLength(1);
  });
});

test("given a follower, or a leader without sessions, then there is no timer", () => {
  const { raft, upkeep, open } = leader();
  expect(upkeep.nextAtUs).toBe(Number.POSITIVE_INFINITY);
  open();
  expect(upkeep.nextAtUs).toBe(0);
  raft.role = "follower";
  expect(upkeep.nextAtUs).toBe(Number.POSITIVE_INFINITY);
});
