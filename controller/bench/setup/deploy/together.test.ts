import { describe, expect, it } from "vitest";
import { ConnectError } from "../../../../device/mqtt/client.ts";
import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { type TogetherParts, updateTogether } from "./together.ts";

const names = ["a", "b", "c"];

/** Three boards with an old release. A step fails if it is in `failing`, as in `hold b`. */
class FakeRack {
  readonly running = new Map(names.map((name) => [name, "old"]));
  readonly steps: string[] = [];
  readonly #failing: readonly string[];

  constructor(...failing: readonly string[]) {
    this.#failing = failing;
  }

  async update(changes: Partial<TogetherParts> = {}): Promise<readonly string[]> {
    const done = () => Promise.resolve();
    const outcomes = await updateTogether({
      program: { text: "new", sha256: "new", version: "2.0.0", lua: null },
      programs: new Map(names.map((name) => [name, this.#programOf(name)])),
      archives: new Map(),
      held: [],
      connect: async () => ({ statuses: async () => this.#statuses(), giveTimeToAll: done, close: done }),
      followMsMax: 100,
      log: () => undefined,
      isInterrupted: () => false,
      ...changes,
    });
    return outcomes.map(({ outcome, detail }) => `${outcome} ${detail}`.trim());
  }

  #statuses(): ReadonlyMap<string, BoardStatus> {
    const common = { term: 1, commitIndex: 5, appliedIndex: 5, lastIndex: 5, leader: "a", voters: names, learners: [] };
    const up = names.filter((name) => this.running.get(name) === "new" && !this.#failing.includes(`follow ${name}`));
    return new Map(up.map((member) => [member, { ...common, member, role: member === "a" ? "leader" : "follower" }]));
  }

  #programOf(name: string) {
    const step = (verb: string, program: string | null) => () => {
      if (this.#failing.includes(`${verb} ${name}`))
        return Promise.reject(new BenchFailure(`${name} does not answer.`));
      this.steps.push(verb);
      if (program !== null) this.running.set(name, program);
      expect([...this.running.values()]).not.toEqual(expect.arrayContaining(["old", "new"]));
      return Promise.resolve();
    };
    return {
      copy: step("copy", null),
      hold: step("hold", "none"),
      change: step("change", "new"),
      restore: step("restore", "old"),
    };
  }
}

const again = /^unknown .*deploy" again/;

describe("given three boards of an outdated release", () => {
  it("then all get their copies before any stops, and all stop before any starts", async () => {
    const rack = new FakeRack();
    expect(await rack.update()).toEqual(["updated", "updated", "updated"]);
    expect(rack.steps).toEqual(["copy", "hold", "change"].flatMap((verb) => [verb, verb, verb]));
  });

  it("when a copy fails, then no board stops", async () => {
    const rack = new FakeRack("copy c");
    expect(await rack.update()).toEqual(["left", "left", "left c does not answer."]);
    expect(rack.steps).toEqual(["copy", "copy"]);
  });

  it("when Ctrl-C is pressed, then it counts only until the boards stop", async () => {
    const [early, late] = [new FakeRack(), new FakeRack()];
    expect(await early.update({ isInterrupted: () => early.steps.length >= 3 })).toContain(
      "left Stopped, as you asked.",
    );
    expect(early.steps).not.toContain("hold");
    expect(await late.update({ isInterrupted: () => late.steps.length > 3 })).toEqual([
      "updated",
      "updated",
      "updated",
    ]);
  });

  it("when one cannot be stopped, then the others run the old release again", async () => {
    const rack = new FakeRack("hold b", "restore b");
    expect(await rack.update()).toEqual(["undone", expect.stringMatching(again), "undone"]);
    expect([...rack.running.values()]).toEqual(["old", "old", "old"]);
  });

  it("when one cannot be stopped in a repeat, then those that were stopped before stay so", async () => {
    const rack = new FakeRack("hold b");
    expect(await rack.update({ held: ["a"] })).toEqual([
      expect.stringMatching(again),
      "undone b does not answer.",
      "undone",
    ]);
    expect(rack.running.get("a")).toBe("none");
  });

  it("when one is not started, and another does not follow, then none goes back", async () => {
    const rack = new FakeRack("change b", "follow c");
    const keeps = /^unknown It has the new program, and keeps it\. c did not follow/;
    expect(await rack.update()).toEqual(["updated", expect.stringMatching(again), expect.stringMatching(keeps)]);
    expect([...rack.running.values()]).toEqual(["new", "none", "new"]);
  });

  it("when no broker comes back, then each outcome says so", async () => {
    const connect = () => Promise.reject(new ConnectError("unreachable", "No broker answers."));
    expect(await new FakeRack().update({ connect })).toEqual(
      names.map(() => expect.stringMatching(/^unknown .*No broker/)),
    );
  });
});
