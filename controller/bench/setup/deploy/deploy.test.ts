import { describe, expect, it } from "vitest";
import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { CutterFailure } from "../../cutters/cutter.ts";
import { type DeployParts, deploy } from "./deploy.ts";
import type { Program } from "./program.ts";

const names = ["a", "b", "c"];
const program: Program = { text: "new", sha256: "new", version: "2.0.0", lua: null };

/** Three boards of which `a` leads until it hands over. */
class FakeRack {
  readonly log: string[] = [];
  readonly programs = new Map(names.map((name) => [name, "old"]));
  readonly away = new Set<string>();
  readonly unreachable = new Set<string>();
  leader = "a";
  onChange: (board: string) => void = () => undefined;

  parts(changes: Partial<DeployParts> = {}): DeployParts {
    return {
      program,
      cluster: {
        statuses: () => Promise.resolve(new Map(names.flatMap((name) => this.#statusOf(name)))),
        query: async () => ({ type: "ok", result: [] }),
        carryOut: (action) => {
          if (action.kind !== "transferLeadership") return Promise.reject(new Error(action.kind));
          this.log.push(`to ${action.board}`);
          this.leader = action.board;
          return Promise.resolve(null);
        },
      },
      programs: new Map(names.map((name) => [name, this.#programOf(name)])),
      followMsMax: 300,
      log: () => undefined,
      isInterrupted: () => false,
      ...changes,
    };
  }

  #statusOf(member: string): readonly (readonly [string, BoardStatus])[] {
    if (this.away.has(member)) return [];
    const indexes = { term: 1, commitIndex: 5, appliedIndex: 5, lastIndex: 5 };
    const role = member === this.leader ? "leader" : "follower";
    const rest = { voters: names, learners: [], version: "1", carrier: null };
    return [[member, { member, role, leader: this.leader, ...rest, ...indexes }]];
  }

  #programOf(name: string) {
    const reach = (): Promise<void> =>
      this.unreachable.has(name) ? Promise.reject(new CutterFailure(`${name} does not answer.`)) : Promise.resolve();
    return {
      sha256: () => reach().then(() => this.programs.get(name) ?? ""),
      otherSettings: () => Promise.resolve([]),
      copy: reach,
      change: async () => {
        await reach();
        this.log.push(name);
        this.programs.set(name, program.sha256);
        this.onChange(name);
      },
      restore: async () => {
        await reach();
        this.programs.set(name, "old");
        this.away.delete(name);
      },
    };
  }
}

describe("given three boards of which the first leads", () => {
  it("when all are updated, then the leader hands over, and comes last", async () => {
    const rack = new FakeRack();
    const outcomes = await deploy(names, rack.parts());
    expect(outcomes.map(({ outcome }) => outcome)).toEqual(["updated", "updated", "updated"]);
    expect(rack.log).toEqual(["b", "c", "to b", "a"]);
    const again = await deploy(names, rack.parts());
    expect(again.map(({ outcome }) => outcome)).toEqual(["already", "already", "already"]);
  });

  it("when the leader hands over at the second request, then this is reported once", async () => {
    const rack = new FakeRack();
    const parts = rack.parts();
    let requests = 0;
    const carryOut: DeployParts["cluster"]["carryOut"] = (action) =>
      ++requests === 1 ? Promise.resolve("It is busy.") : parts.cluster.carryOut(action);
    const lines: string[] = [];
    await deploy(["a"], { ...parts, cluster: { ...parts.cluster, carryOut }, log: (line) => lines.push(line) });
    expect(requests).toBe(2);
    expect(lines.filter((line) => line.includes("hands over"))).toEqual(["a: hands over to b"]);
  });

  it("when a board does not follow with the new program, then it gets its old one back, and the others are left", async () => {
    const rack = new FakeRack();
    rack.onChange = (board) => void rack.away.add(board);
    const outcomes = await deploy(names, rack.parts());
    expect(outcomes.map(({ outcome }) => outcome)).toEqual(["left", "undone", "left"]);
    expect(outcomes[1]?.detail).toMatch(/^b did not follow a leader within 0\.3 s\..*ADRIFT_PATIENCE/);
    expect(outcomes[1]?.detail).toContain("b does not answer.");
    expect([rack.log, rack.programs.get("b")]).toEqual([["b"], "old"]);
  });

  it("when a board is cut off after its restart, then its outcome is unknown, and the others are left", async () => {
    const rack = new FakeRack();
    rack.onChange = (board) => {
      rack.unreachable.add(board);
      rack.away.add(board);
    };
    const outcomes = await deploy(names, rack.parts());
    expect(outcomes.map(({ outcome }) => outcome)).toEqual(["left", "unknown", "left"]);
    expect(outcomes[1]?.detail).toContain("It could not be restored: b does not answer.");
  });

  it("when a board cannot be reached, then nothing changes", async () => {
    const rack = new FakeRack();
    rack.unreachable.add("b");
    const outcomes = await deploy(names, rack.parts());
    expect(outcomes[1]).toEqual({ board: "b", outcome: "left", detail: "b does not answer." });
    expect(rack.log).toEqual([]);
  });

  it("when Ctrl-C is pressed, then the board in progress is finished, and no other is begun", async () => {
    const rack = new FakeRack();
    const outcomes = await deploy(names, rack.parts({ isInterrupted: () => rack.log.length > 0 }));
    expect(outcomes.map(({ outcome }) => outcome)).toEqual(["left", "updated", "left"]);
    expect(outcomes.map(({ detail }) => detail).join("")).toBe("Stopped, as you asked.");
  });
});
