import { expect, test } from "vitest";
import { Twins } from "./twins.ts";

/** A broker that passes each status to all processes of one name. */
function createBench() {
  const bench = { nowMs: 0, statuses: [], processes: [], stopped: [] };
  const start = (name: string, hasLeader: boolean, directory = {}, founding = { id: "a" }) => {
    const status = () => ({ member: "pi-3", founding: "a", leader: hasLeader ? "pi-1" : null, ...directory });
    const others = () => [{ founding: "a", voters: ["pi-1", "pi-3"], learners: [] }];
    const publishStatus = () =>
      bench.statuses.push({
        life: twins.life,
        online: true,
        formatMax: 8,
        stamp: { founding },
        twin: twins.notice ?? undefined,
      });
    const onTwin = (_place: string, mustStop: boolean) => mustStop && bench.stopped.push(name);
    const twins = new Twins({
      nowMs: () => bench.nowMs,
      status,
      founding: () => founding,
      others,
      publishStatus,
      onTwin,
    });
    bench.processes.push(twins);
    publishStatus();
    return twins;
  };
  const deliver = () => {
    for (const status of bench.statuses) for (const twins of bench.processes) twins.note(status, false);
    bench.statuses.length = 0;
  };
  return { bench, start, deliver };
}

test.each([
  [false, "younger"],
  [true, "older"],
])("given two copies, and that the younger has a leader: %s, then the %s stops", (hasLeader, stopped) => {
  const { bench, start, deliver } = createBench();
  start("older", false);
  deliver();
  bench.nowMs = 5_000;
  start("younger", hasLeader);
  deliver();
  bench.nowMs = 6_000;
  expect(bench.stopped).toEqual([stopped]);
  const [staying, ...others] = bench.processes.filter(({ takesPart }) => takesPart);
  expect([staying.copies.length, others]).toEqual([2, []]);
  bench.nowMs = 70_000;
  expect(staying.copies).toBeNull();
});

test.each([{ founding: "b" }, { member: "pi-3.07" }, { doubtedBy: ["pi-1"] }, { role: "opening", damage: "boot" }])(
  "given an older process with the directory %j, then the member stays once it has read its own",
  (directory) => {
    const { bench, start, deliver } = createBench();
    const spare = start("spare", false, directory);
    bench.nowMs = 5_000;
    const own = { role: "opening" };
    const member = start("member", false, own);
    deliver();
    bench.nowMs = 6_000;
    expect([bench.stopped, member.takesPart]).toEqual([[], false]);
    own.role = "follower";
    bench.statuses.push({ life: spare.life, online: true, twin: spare.notice });
    deliver();
    expect(bench.stopped).toEqual(["spare"]);
  },
);

test("given two copies that start at the same moment, then exactly one stops", () => {
  const { bench, start, deliver } = createBench();
  for (const name of ["one", "other"]) start(name, false);
  deliver();
  expect(bench.stopped).toHaveLength(1);
});

test.each([true, false])(
  "given a status of an ended process, retained: %s, then the board only waits a moment",
  (isRetained) => {
    const { bench, start, deliver } = createBench();
    const twins = start("only", false);
    twins.note({ life: twins.life + 1, online: true }, isRetained);
    deliver();
    expect(twins.takesPart).toBe(false);
    bench.nowMs = 250;
    expect([twins.takesPart, twins.copies, bench.stopped]).toEqual([true, null, []]);
  },
);

test("given a process whose cluster replaces that of an older follower, then the follower stops", () => {
  const { bench, start, deliver } = createBench();
  start("replaced", true);
  bench.nowMs = 5_000;
  start("successor", false, { founding: "b" }, { id: "b", lineage: { index: 9, roots: ["a"] } });
  deliver();
  expect(bench.stopped).toEqual(["replaced"]);
});
