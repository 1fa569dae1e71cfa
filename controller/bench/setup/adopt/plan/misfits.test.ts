import { beforeEach, describe, expect, test } from "vitest";
import { noData } from "../machines/installation.ts";
import type { Pi } from "./model-boards.fixture.ts";
import { type Folder, RackModel } from "./rack-model.fixture.ts";

let rack: RackModel;
let one: Pi;
let two: Pi;
let three: Pi;

beforeEach(() => {
  rack = new RackModel();
  [one, two, three] = [rack.plugIn("one"), rack.plugIn("two"), rack.plugIn("three")];
  rack.run(rack.plan(rack.pis));
});

const installs = ({ steps }) => steps.filter(({ kind }) => kind === "install");

describe("given a Pi that has missed new keys", () => {
  let oldFolder: Folder;

  beforeEach(() => {
    oldFolder = { ...rack.folder };
    rack.switchOff(three);
    rack.run(rack.plan([one, two], { newKeys: true }));
    rack.pis.push(three);
  });

  test("then the refusal advises --new-keys, also with --set-aside, and that plan names the running cluster", () => {
    expect(() => rack.plan([three], { setAside: true })).toThrow(/this cluster's data, but other keys.*--new-keys/);
    expect(installs(rack.plan([three], { newKeys: true }))).toMatchObject([{ setsAside: false, runningCluster: "f0" }]);
  });

  test("then no new Pi takes its place", () => {
    expect(() => rack.plan([rack.plugIn("four")], { replace: true })).toThrow("three answers with other keys");
  });

  test("then a plan from the old folder names the other keys, and no recovery", () => {
    rack.folder = oldFolder;
    const advice = rack.plan([three]).afterwards.join();
    expect(advice).toContain("one, two answer with other keys");
    expect(advice).not.toContain("recover");
  });

  test("when it was recovered alone, then it joins only after its removal, and without its data", () => {
    rack.restore([three], three);
    expect(() => rack.plan([three], { newKeys: true })).toThrow("recovered apart from the running one");
    expect(() => rack.plan([three], { setAside: true })).toThrow("adopt --remove");
    rack.run(rack.planRemoval([three]));
    const plan = rack.plan([three], { setAside: true });
    expect(plan.losses[0]).toContain("moves to /var/lib/adrift/set-aside/");
    rack.run(plan);
    expect(rack.followersOf(rack.clusters[0])).toEqual([one, two, three]);
  });
});

describe("given a recovered Pi, and former boards that are off", () => {
  beforeEach(() => {
    rack.restore([three], three);
    for (const pi of [one, two]) rack.switchOff(pi);
  });

  test("when it has moved, then the user must declare them dead", () => {
    three.host = "192.0.2.3";
    expect(() => rack.plan([three])).toThrow(/no answer from one and two.*--replace/);
    const { losses, afterwards } = rack.plan([three], { replace: true });
    expect(losses).toEqual([expect.stringContaining("stop when they meet it")]);
    expect(afterwards.join()).toContain("three may have been recovered without one and two");
    expect(afterwards.join()).not.toContain("Bring them back");
  });

  test("when they return, then they are refused, and may join without their data", () => {
    rack.pis.push(one, two);
    expect(() => rack.plan([one])).toThrow("add --set-aside");
    rack.run(rack.plan([one, two], { setAside: true }));
    expect(rack.followersOf(rack.clusters[1])).toHaveLength(3);
  });
});

describe("given data whose cluster is unknown", () => {
  beforeEach(() => {
    Object.assign(three, { unreadable: "log-1: no record starts here", owner: null, founding: null });
  });

  test("then it is refused with every option but --set-aside", () => {
    expect(() => rack.plan([three], { newKeys: true, replace: true })).toThrow(/unknown which cluster.*no record/);
    expect(installs(rack.plan([three], { setAside: true }))).toMatchObject([{ role: "replaces", setsAside: true }]);
  });

  test("then it is not set aside while no board leads", () => {
    rack.switchOff(two);
    expect(() => rack.plan([three], { setAside: true })).toThrow("may be the only copy");
  });
});

test("data from before identities does not join a cluster that has had one from its start", () => {
  three.founding = null;
  expect(() => rack.plan([three])).toThrow("another cluster");
});

describe("given a copy of a card", () => {
  let copy: Pi;

  beforeEach(() => {
    copy = rack.plugInCopy(two, "192.0.2.4");
  });

  test("then it is called a copy, and joins as a new board when its data is set aside", () => {
    expect(() => rack.plan([copy])).toThrow("copy of that of two, which is still at two.local");
    const plan = rack.plan([copy], { setAside: true });
    expect(plan.notes).toContainEqual(expect.stringContaining("has the host name of two"));
    rack.run(plan);
    expect(rack.followersOf(rack.clusters[0]).map(({ owner }) => owner.board)).toEqual(["one", "two", "three", "pi-4"]);
  });

  test.each([
    ["is stopped", noData],
    [
      "has begun an empty log",
      { founding: null, hasEntries: false, owner: { cluster: "adopted", board: "two", member: "two.7" } },
    ],
  ])("when its data was moved away by hand, and its board %s, then it joins as a new board", (_, state) => {
    Object.assign(copy, state);
    expect(installs(rack.plan([copy]))).toMatchObject([{ board: "pi-4", role: "joins" }]);
  });

  test("then its removal leaves the original a member", () => {
    expect(rack.planRemoval([copy]).steps).toMatchObject([{ kind: "uninstall" }]);
  });

  test("then the original is not restarted while the copy runs", () => {
    expect(() => rack.plan([two])).toThrow("A copy of two has run");
  });

  test("when only the original's status shows it, then it is still a copy", () => {
    const observed = rack.observe([copy]);
    observed.cluster.residents.delete("two");
    rack.observe = () => observed;
    expect(() => rack.plan([copy])).toThrow("copy of that of two, which runs on another machine");
  });

  test("when the original is gone, then the board has moved", () => {
    rack.switchOff(two);
    expect(rack.plan([copy]).steps[0]).toMatchObject({ kind: "createMissingKeys" });
    copy.host = "kitchen.local";
    expect(rack.plan([copy]).notes).toContain("The address of two changes from two.local to kitchen.local.");
  });
});

describe("given a board that is off", () => {
  beforeEach(() => rack.switchOff(two));

  test.each(["two.local", "192.0.2.4"])("then a new Pi of its name at %s replaces it only with --replace", (host) => {
    const namesake = rack.plugIn("two", host);
    expect(() => rack.plan([namesake])).toThrow(/has the host name of two.*--replace/);
    expect(installs(rack.plan([namesake], { replace: true }))).toMatchObject([{ board: "two", role: "replaces" }]);
  });

  test("then an emptied copy of its card at its address replaces it only with --replace", () => {
    const copy = Object.assign(rack.plugInCopy(two, two.host), noData);
    expect(() => rack.plan([copy])).toThrow(/has the host name of two.*--replace/);
    expect(installs(rack.plan([copy], { replace: true }))).toMatchObject([{ board: "two", role: "replaces" }]);
  });

  test("then the removal of a copy of its card does not remove that member", () => {
    expect(() => rack.planRemoval([rack.plugInCopy(two, "192.0.2.4")])).toThrow(/may be a copy.*--keep-members/);
  });
});
