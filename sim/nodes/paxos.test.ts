import { describe, expect, test } from "vitest";
import { createPaxos, savedPart } from "../../device/algorithms/paxos/index.ts";
import { createMultiPaxos } from "../../device/algorithms/paxos/multi/multi-paxos.ts";
import type { Program } from "../../device/node/index.ts";
import { createRandom } from "../../device/random.ts";
import { hostOf } from "./node-host.ts";
import { NodeWorld } from "./nodes.ts";
import { findSmallestFailure, type Judge, runWith, type SmallCase } from "./surprises.ts";

/** A node that saves its wish and all its decisions beside the state of Paxos. */
function nodeWith(pick?: Parameters<typeof createPaxos>[2]): Program {
  return (node) => {
    const wish = savedPart<string | null>(node, "wish", null);
    const decided = savedPart<string[]>(node, "decided", []);
    const { propose, handlers } = createPaxos(node, (value) => decided.set([...decided.get(), String(value)]), pick);
    if (wish.get() !== null) propose(wish.get());
    return {
      ...handlers,
      propose({ value }) {
        wish.set(value);
        propose(value);
        return {};
      },
      read: () => ({ wish: wish.get(), decided: decided.get() }),
    };
  };
}

const twoProposers: SmallCase = {
  ids: ["n1", "n2", "n3"],
  clients: [
    [{ node: "n1", body: { type: "propose", value: "A" } }],
    [{ node: "n3", body: { type: "propose", value: "B" }, pauseMs: 3 }],
  ],
  surprises: ["late", "lost", "repeated", "overdue", "restarts", "down"],
  view: { type: "read" },
};

const judge: Judge = ({ views }) => {
  const all = [...views.values()];
  if (all.some(({ wish, decided }) => wish !== null && decided.length === 0)) return "a proposer never decides";
  const values = [...new Set(all.flatMap(({ decided }) => decided))].sort().join(" and ");
  return values === "A" || values === "B" ? null : `the nodes decide ${values}`;
};

describe("Paxos", () => {
  test("decides one proposed value after a surprise of any kind", () => {
    expect(findSmallestFailure(nodeWith(), twoProposers, judge, 1).failure?.problem).toBeUndefined();
  });

  test("decides one proposed value after any two lost messages", () => {
    const small: SmallCase = { ...twoProposers, surprises: ["lost"] };
    expect(findSmallestFailure(nodeWith(), small, judge, 2).failure?.problem).toBeUndefined();
  });

  test("lets a later proposer adopt the accepted value", () => {
    expect(runWith(nodeWith(), twoProposers, []).views.get("n3")).toMatchObject({ wish: "B", decided: ["A"] });
  });

  test("decides two values after one late message if a proposer keeps its own value", () => {
    const { failure } = findSmallestFailure(
      nodeWith((_, own) => own),
      { ...twoProposers, surprises: ["late"] },
      judge,
    );
    expect(failure?.problem).toBe("the nodes decide A and B");
    expect(failure?.run.surprises.map((at) => failure.run.places[at])).toMatchObject([
      { kind: "late", flight: { message: { body: { type: "chosen" } } } },
    ]);
  });
});

describe("Multi-Paxos", () => {
  const program: Program = (node) => {
    const { submit, handlers } = createMultiPaxos(node, {
      initial: "",
      apply: (log: string, next: number) => `${log} ${next};`,
    });
    return { ...handlers, write: ({ value }) => submit(value) };
  };

  test.each([1, 2, 3, 4, 5, 6, 7, 8, 9])("keeps one log in storm %i, and one leader after it", (seed) => {
    const random = createRandom(seed);
    const ids = ["n1", "n2", "n3", "n4", "n5"].slice(seed % 3);
    let isStormy = true;
    const world: NodeWorld = new NodeWorld({
      ids,
      seed,
      start: hostOf(program),
      latencyUs: () => (isStormy && random.chance(1, 4) ? random.between(0, 2_000_000) : 1_000),
      onSent(_, flights) {
        for (const flight of flights) {
          for (let copies = isStormy ? random.pick([0, 0, 1, 1, 2]) : 1; copies > 0; copies -= 1) world.travel(flight);
        }
      },
    });
    const logs = (): string[] => ids.map((id) => Object(world.savedBy(id)).snapshot?.state ?? "");
    const write = (value: number, waitUs: number) => {
      world.carry({ src: "c1", dest: random.pick(ids), body: { type: "write", value } });
      world.runUntil(world.nowUs + waitUs);
    };
    const seen = new Set<string>();
    for (let value = 0; value < 200; value += 1) {
      write(value, 100_000);
      for (const log of logs()) seen.add(log);
      const id = random.pick(ids);
      if (random.chance(1, 8)) world.crash(id);
      world.start(id);
    }
    isStormy = false;
    write(200, 5_000_000);
    const calm = world.log.length;
    write(201, 2_000_000);

    const [last = ""] = logs();
    expect(logs()).toEqual(ids.map(() => last));
    expect(last).toMatch(/ 201;$/);
    expect([...seen].filter((log) => !last.startsWith(log))).toEqual([]);
    expect(JSON.stringify(world.log.slice(calm))).not.toContain("prepare");
  });
});
