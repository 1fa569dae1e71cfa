import { beforeEach, describe, expect, test } from "vitest";
import { parseBench } from "../../../../../hardware/bench.ts";
import { blankMachine, type Pi } from "./model-boards.fixture.ts";
import { planAdoption } from "./plan.ts";
import { RackModel } from "./rack-model.fixture.ts";
import type { Plan } from "./steps.ts";

let rack: RackModel;
let one: Pi;
let two: Pi;
let three: Pi;

beforeEach(() => {
  rack = new RackModel();
  [one, two, three] = [rack.plugIn("one"), rack.plugIn("two"), rack.plugIn("three")];
  rack.run(rack.plan(rack.pis));
});

function restartsIn({ steps }: Plan): readonly string[] {
  return steps.flatMap((step) => {
    if (step.kind === "install") return `${step.board} ${step.role} ${step.turn}`;
    return step.kind === "configure" ? `${step.board} is configured ${step.turn}` : [];
  });
}

/** A machine of a second cluster with the same names. */
function stranger(changes: Partial<Pi>): Pi {
  const authority = { publicKey: "other", expiresAtMs: 0 };
  return {
    ...three,
    login: "pi@stranger",
    host: "stranger.local",
    identity: "stranger",
    founding: { id: "f2" },
    authority,
    ...changes,
  };
}

describe("one more Pi", () => {
  test("starts first, and the members restart one at a time, the leader last", () => {
    expect(restartsIn(rack.plan([rack.plugIn("four")]))).toEqual([
      "four joins now",
      "two is configured checked",
      "three is configured checked",
      "one is configured checked",
    ]);
  });

  test("is refused while the cluster runs a release before the previous one", () => {
    const observed = rack.observe([rack.plugIn("four")]);
    for (const status of observed.cluster.statuses.values()) Object.assign(status, { version: "0.6.0" });
    const bootstrap = { hasBegun: true, founders: ["one", "two", "three"], missing: [] };
    expect(() => planAdoption(observed, bootstrap, {})).toThrow(/runs version 0\.6\.0.*adrift deploy/);
  });

  test("gets a name of its own if its host name is a board's", () => {
    expect(restartsIn(rack.plan([rack.plugIn("two", "192.0.2.4")]))).toContain("pi-4 joins now");
  });

  test("is refused at the address of a board that runs elsewhere", () => {
    two.host = "192.0.2.2";
    expect(() => rack.plan([rack.plugIn("four", "two.local")])).toThrow("two, which runs on another machine");
  });
});

describe("given a board that does not answer", () => {
  beforeEach(() => rack.switchOff(two));

  test("then a Pi of another name takes its place only if the user means that", () => {
    const four = rack.plugIn("four");
    expect(() => rack.plan([four])).toThrow("add --replace");
    expect(restartsIn(rack.plan([four], { replace: true }))).toContain("two replaces now");
    expect(restartsIn(rack.plan([one, three, four]))).toContain("two replaces now");
  });

  test("when its replacement has its address, then the others wait for that before they restart", () => {
    const { steps } = rack.plan([one, three, rack.plugIn("spare", "two.local")]);
    expect(steps.slice(1, 3)).toMatchObject([{ board: "two" }, { kind: "admit", boards: ["two"], isOptional: true }]);
  });

  test("when it returns after its replacement, then it is refused, and its removal leaves the new member alone", () => {
    rack.run(rack.plan([rack.plugIn("four")], { replace: true }));
    expect(() => rack.plan([two])).toThrow("earlier data of two");
    expect(rack.planRemoval([two]).steps).toMatchObject([{ kind: "uninstall" }]);
  });

  test("when another board gets its address, then the two do not share one", () => {
    one.host = "two.local";
    const { bench, afterwards } = rack.plan([one, three]);
    expect(bench.boards.map(({ address }) => address)).toEqual(["two.local", "two.invalid", "three.local"]);
    expect(afterwards).toEqual([expect.stringContaining("two does not answer")]);
  });

  test("then no other member can be removed, since no majority would be left", () => {
    expect(() => rack.planRemoval([three])).toThrow(/No majority.*--keep-members/s);
  });

  test("when the keys are renewed, then the plan says that it keeps the old ones, and it gets the new ones later", () => {
    const plan = rack.plan([one, three], { newKeys: true });
    expect(plan.losses.join()).toContain("two is not named, so it still accepts the old keys");
    rack.run(plan);
    rack.pis.push(two);
    rack.run(rack.plan([two], { newKeys: true }));
    expect([two.authority, rack.folder.authority]).toEqual([one.authority, one.authority]);
  });
});

test("given a lost majority, when new Pis are adopted, then the plan names the loss and the way to recover", () => {
  rack.folder.text += "protocols: { kafka: true }\n";
  for (const pi of [two, three]) rack.switchOff(pi);
  const { losses, afterwards, steps } = rack.plan([rack.plugIn("two"), rack.plugIn("three")], { replace: true });
  expect(losses).toEqual([expect.stringContaining("Records are lost with the former data of two and three")]);
  expect(afterwards).toEqual([expect.stringContaining("recover")]);
  expect(steps.map(({ kind }) => kind)).not.toContain("admit");
});

test("a login by IP address does not replace a name that still fits", () => {
  const { steps } = rack.plan([{ ...one, host: "192.0.2.1" }]);
  expect(steps.map(({ kind }) => kind)).not.toContain("writeBench");
});

test("a removed board joins again with its data", () => {
  rack.run(rack.planRemoval([three]));
  rack.run(rack.plan([three]));
  expect(rack.voters).toContain("three");
});

test("when all members are removed, then they stay members, and the bench's file stays", () => {
  expect(rack.planRemoval(rack.pis).steps.map(({ kind }) => kind)).toEqual(["uninstall", "uninstall", "uninstall"]);
});

describe("new keys", () => {
  test("are needed in an empty folder, and the refusal says so", () => {
    rack.folder = { text: null, authority: null, record: null };
    expect(() => rack.plan(rack.pis)).toThrow("add --new-keys");
  });

  test("are refused while a board that runs is left out, and for a minority", () => {
    expect(() => rack.plan([one, two], { newKeys: true })).toThrow("would go on working on three");
    rack.folder = { text: null, authority: null, record: null };
    expect(() => rack.plan([one], { newKeys: true })).toThrow("Name two and three too");
  });

  test("are never those of an older folder", () => {
    const leaked = { ...rack.folder };
    rack.run(rack.plan(rack.pis, { newKeys: true }));
    rack.folder = leaked;
    expect(rack.plan(rack.pis, { newKeys: true }).steps).toContainEqual({ kind: "renewKeys" });
  });

  test.each([{}, { founding: null }])("do not take over a second cluster's machine with %j", (changes) => {
    rack.folder = { text: null, authority: null, record: null };
    expect(() => rack.plan([one, two, stranger(changes)], { newKeys: true })).toThrow("another cluster");
  });

  test.each([{}, { founding: null }])("do not add a second cluster's machine with %j to the running one", (changes) => {
    const owner = { cluster: "adopted", board: "four", member: "four" };
    expect(() => rack.plan([stranger({ ...changes, owner })], { newKeys: true })).toThrow("another cluster");
  });

  test("take over uninstalled boards from an empty folder, under their names", () => {
    rack.run(rack.planRemoval(rack.pis));
    rack.folder = { text: null, authority: null, record: null };
    Object.assign(one, { host: blankMachine("kitchen").host });
    rack.run(rack.plan(rack.pis, { newKeys: true }));
    expect(parseBench(rack.folder.text ?? "", "bench.yaml").boards[0]).toMatchObject({
      name: "one",
      address: one.host,
    });
  });
});
