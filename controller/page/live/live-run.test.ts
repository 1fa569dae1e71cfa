import { expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import { createStandIn } from "../../bench/stand-in-bench.fixture.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { logAt } from "../tab/logs.ts";
import { LiveRun } from "./live-run.ts";
import { PagePerson } from "./page-person.ts";

const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");
const experiment = parseExperiment("duration: 10s\nworkload: { clients: 3, operationsPerSecond: 8 }", "free.yaml");

/** Starts a live run in virtual time. @param change Replaces parts of the bench. */
async function start(change: (bench: ExperimentBench) => Partial<ExperimentBench> = () => ({})) {
  const standIn = createStandIn(experiment, bench, ({ kind }) => {
    if (kind === "setDisk") throw new BenchFailure("This bench cannot slow a disk.");
  });
  standIn.world.runUntil(2_000_000);
  const person = new PagePerson(600_000);
  const changed = { ...standIn.bench, ...change(standIn.bench) };
  /** While the computer sleeps, only its wall clock continues. */
  const clock = { sleptUs: 0 };
  const time = { ...standIn.time, wallUs: () => standIn.time.wallUs() + clock.sleptUs };
  const run = await standIn.passUntilSettled(LiveRun.start(experiment, changed, time));
  const { recorder } = run;
  return {
    ...standIn,
    clock,
    run,
    recorder,
    person,
    pass: (us: number) => standIn.passUntilSettled(standIn.time.sleep(us)),
    act: (name: Parameters<LiveRun["act"]>[0]["name"], target: string) =>
      standIn.passUntilSettled(run.act({ name, target })),
    /** The film is extended at most every 100 ms. */
    summary: async () => {
      await standIn.passUntilSettled(standIn.time.sleep(100_000));
      recorder.update();
      return recorder.film.summary;
    },
    close: () => standIn.passUntilSettled(run.close()),
  };
}

test("given a live bench, then its film shows acts, elections, logs and answers", async () => {
  const { world, recorder, pass, act, summary, close } = await start();
  await pass(1_000_000);
  const leader = world.leader?.name ?? "";
  await act("cut", leader);
  await pass(2_000_000);
  await act("write", "mine=1");
  await act("heal", leader);
  await pass(1_000_000);

  const { outages, boards, story, contradiction, endUs } = await summary();
  expect(outages).toMatchObject([{ name: leader, toUs: expect.any(Number) }]);
  const states = boards.map((spans) => spans.at(-1)?.state);
  expect(states.toSorted()).toEqual(["follower", "follower", "follower", "follower", "leader"]);
  expect(story.map(({ text }) => text)).toContain(`Cable ${leader} is cut. ${leader} is the leader.`);
  expect(contradiction).toBeNull();
  expect([...recorder.film.operations].find(({ client }) => client === "you")).toMatchObject({
    text: 'write mine "1"',
    outcome: "ok",
  });
  expect(recorder.film.messages.length).toBeGreaterThan(100);
  for (const [place, { replica }] of world.boards.entries()) {
    expect(Math.abs(logAt(recorder.film, place, endUs, 5).last - (replica?.raft?.lastIndex ?? 0))).toBeLessThan(3);
  }
  await close();
});

test("given an act that the bench does not support, then the reason is shown for a while, and nothing is recorded", async () => {
  const { run, act, pass, summary, close } = await start();
  await act("slow", "pi-1");
  expect(run.notice).toBe("This bench cannot slow a disk.");
  expect((await summary()).story.filter(({ kind }) => kind === "fault")).toEqual([]);
  await act("cut", "pi-9");
  expect(run.notice).toBe("This is not on the bench five-boards.");
  await pass(16_000_000);
  expect(run.notice).toBeNull();
  await close();
});

test("given a value that another program wrote, then reading it is no wrong answer", async () => {
  const { bench: live, run, act, summary, passUntilSettled, close } = await start();
  const other = await live.connectClient("other", experiment.workload);
  await passUntilSettled(other.perform({ op: "write", key: "x", value: "theirs" }));
  await act("read", "x");
  expect((await summary()).contradiction).toBeNull();
  const mine = [...run.recorder.film.operations].find(({ client }) => client === "you");
  expect(mine?.text).toBe('read x → "theirs"');
  await close();
});

test("given cuts by another program and by the page, then each can heal those of the other", async () => {
  const { bench: live, run, act, pass, summary, passUntilSettled, close } = await start();
  await passUntilSettled(live.carryOut({ kind: "cut", cable: "pi-2", direction: "both" }));
  run.note({ kind: "cut", cable: "pi-2", direction: "both" }, 30_000);
  const [cut] = (await summary()).outages;
  expect(cut).toMatchObject({ name: "pi-2", toUs: null });
  expect((cut?.leaseEndsUs ?? 0) - (cut?.fromUs ?? 0)).toBe(30_000_000);
  await act("heal", "pi-2");
  expect(live.observeCable("pi-2")).toBe("whole");

  await act("cut", "pi-3");
  await pass(500_000);
  run.note({ kind: "heal", cable: "pi-3" });
  expect((await summary()).outages.filter(({ toUs }) => toUs === null)).toEqual([]);
  expect((await summary()).story.map(({ text }) => text)).toContain("Cable pi-3 is whole again.");
  await close();
});

test("given a forgotten cut, and a computer that sleeps until its lease has ended, then it heals when the computer wakes", async () => {
  const { bench: live, clock, pass, act, summary, close } = await start();
  await act("cut", "pi-2");
  const [cut] = (await summary()).outages;
  const leaseUs = (cut?.leaseEndsUs ?? 0) - (cut?.fromUs ?? 0);
  clock.sleptUs = leaseUs - 5_000_000;
  await pass(1_000_000);
  expect(live.observeCable("pi-2")).toBe("cut");
  clock.sleptUs = leaseUs;
  await pass(1_000_000);
  expect(live.observeCable("pi-2")).toBe("whole");
  await close();
});

test("given a hundred acts at once, then the cable is as the last one wants it", async () => {
  const { bench: live, run, summary, passUntilSettled, close } = await start();
  const acts = Array.from({ length: 101 }, (_, at) => run.act({ name: at % 2 === 0 ? "cut" : "heal", target: "pi-4" }));
  await passUntilSettled(Promise.all(acts));
  expect(live.observeCable("pi-4")).toBe("cut");
  expect((await summary()).cables.findLast(({ cable }) => cable === "pi-4")).toMatchObject({
    requested: "cut",
    observed: "cut",
  });
  expect((await summary()).outages.filter(({ toUs }) => toUs === null)).toHaveLength(1);
  await close();
});

test("given a cable that Wi-Fi would bypass, then its cut is refused with the reason", async () => {
  const predict = (cables: readonly string[]) => Promise.resolve(cables.includes("pi-2") ? ["pi-2 has Wi-Fi."] : []);
  const bypasses = { predict, isBypassed: () => false, confirm: () => Promise.resolve(null) };
  const { bench: live, act, summary, close } = await start(() => ({ bypasses }));
  expect([await act("cut", "pi-2"), await act("cut", "pi-3")]).toEqual(["pi-2 has Wi-Fi.", null]);
  expect(live.observeCable("pi-2")).toBe("whole");
  expect((await summary()).outages).toMatchObject([{ name: "pi-3" }]);
  await close();
});

test("given Wi-Fi that comes up later, then a cut gets a notice, and a pull without a request is no fault", async () => {
  const bypassed = new Set<string>();
  const { run, act, pass, summary, close } = await start(({ observeCable }) => ({
    pulledByHand: ["pi-4"],
    observeCable: (cable) => (bypassed.has(cable) ? "cut" : observeCable(cable)),
    bypasses: {
      predict: () => Promise.resolve([]),
      isBypassed: (cable) => bypassed.has(cable),
      confirm: (cable) => Promise.resolve(bypassed.has(cable) ? `${cable} has Wi-Fi.` : null),
    },
  }));
  await act("cut", "pi-2");
  await pass(2_000_000);
  expect(run.notice).toBeNull();
  bypassed.add("pi-2").add("pi-4");
  await pass(1_000_000);
  expect(run.notice).toBe("pi-2 has Wi-Fi.");
  const { cables, story } = await summary();
  expect(cables.findLast(({ cable }) => cable === "pi-4")).toMatchObject({ observed: "cut" });
  expect(story.filter(({ kind }) => kind === "fault").map(({ text }) => text)).toEqual([
    expect.stringContaining("pi-2"),
  ]);
  await close();
});
