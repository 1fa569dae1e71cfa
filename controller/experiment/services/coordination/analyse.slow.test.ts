import { describe, expect, it } from "vitest";
import { zxidOf } from "../../../../device/machine/tree/index.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { lawful } from "../../../../sim/laws.ts";
import { mutantNamed } from "../../../../sim/mutants.ts";
import type { LockChange } from "../../../../sim/services/coordination/applications/lock-belief.ts";
import { builtInBench, builtInExperiment } from "../../../base/built-in.ts";
import { checkHistory, historyOf } from "../../../check/index.ts";
import { Chronicler } from "../../analysis/chronicler.ts";
import type { ConcludedRun } from "../../analysis/conclude.ts";
import { simulateAndConclude } from "../../analysis/whole-run.ts";
import { parseExperiment } from "../../experiment.ts";
import { sectionHtml } from "../../report/section-html.ts";
import { storyOf } from "../../report/story.ts";
import { services } from "../services.ts";
import { analyse } from "./analyse.ts";
import { lockStoryOf } from "./lock-story.ts";
import { coordination } from "./service.ts";
import type { CoordinationEvent } from "./state.ts";

function run(text: string, seed: number, laws = lawful): ConcludedRun {
  const experiment = parseExperiment(text, "tried.yaml");
  const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");
  return simulateAndConclude(experiment, bench, { seed, laws, showsDamage: laws !== lawful });
}

/** A built-in experiment with only the first of its repeated faults. */
function builtIn(name: string): string {
  const text = builtInExperiment(name)?.text ?? "";
  return text.replace("every: 13s, times: 2, ", "").replace("duration: 34s", "duration: 15s");
}

function eventsOf({ serviceEvents }: ConcludedRun["chronicle"]): readonly CoordinationEvent[] {
  return serviceEvents.get(coordination) as readonly CoordinationEvent[];
}

function textOf(concluded: ConcludedRun): string {
  return storyOf(concluded)
    .map(({ text }) => text)
    .join("\n");
}

describe("clients that share a lock", () => {
  it("given a holder that is cut off, then it stops before the next client gets the lock", () => {
    const concluded = run(builtIn("lock-holder-cut"), 1);
    expect(concluded.judgement.expectations.filter(({ met }) => met !== true)).toEqual([]);
    expect(textOf(concluded)).toMatch(
      /(c\d), which has the lock, runs beside it\.[\s\S]*\1 gets no confirmation[\s\S]*\1 gives up the lock[\s\S]*c\d gets the lock, with the greater token/,
    );
  });

  it("when a holder's session has expired, then the story and the report show when the leader has ended it", () => {
    const concluded = run(builtIn("lock-holder-cut"), 1);
    expect(textOf(concluded)).toMatch(
      /(c\d) gives up the lock[\s\S]*no report from \1 for 3\.\d\d s, and ends its session[\s\S]*c\d gets the lock/,
    );
    const section = concluded.services
      .flatMap(({ sections }) => sections)
      .map((each) => sectionHtml(each).text)
      .join("")
      .replaceAll(/<[^>]*>/g, " ");
    expect(section).toMatch(/c2 +pi-2 +0\.00 s +8\.\d\d s +expired +0\.00 s/);
    expect(section).toMatch(/\d watches fired\. Each event reached its client within 0\.\d\d s/);
    expect(section).toContain("/locks/till");
  });

  it("given a run whose beginning is forgotten, then its holder is known, and the next one is not called the first", () => {
    const chronicler = new Chronicler(parseBench("boards: 3", "bench.yaml"), services);
    const add = (atUs: number, client: string, change: LockChange) =>
      chronicler.add({ atUs, kind: "lock", lock: "till", client, board: "pi-1", change });
    for (let turn = 1; turn < 100; turn += 1) {
      add(10 * turn, `c${turn % 3}`, { type: "holds", path: `/locks/till/${turn}`, token: zxidOf(turn, 2) });
      if (turn !== 50) add(10 * turn + 5, `c${turn % 3}`, { type: "releases" });
      if (turn === 50) chronicler.forgetBefore(505);
    }
    const chronicle = chronicler.finish(1_000);
    const events = eventsOf(chronicle);
    const { lanes, story } = analyse(events, {
      ...chronicle,
      experiment: parseExperiment(builtIn("lock-holder-cut"), "a.yaml"),
      workload: null,
      history: historyOf([]),
      check: checkHistory([]),
      isSimulated: true,
      leaders: [],
      scheduleEndUs: 1_000,
    });
    expect(events.length).toBeLessThan(102);
    expect(lanes[0]?.spans[0]).toMatchObject({ label: "c2", fromUs: 500 });
    expect(story[0]?.text).toMatch(/^c0 gets the lock, with the greater token 51/);
  });

  it("given a paused holder, then the boards refuse its late write", () => {
    const concluded = run(builtIn("lock-holder-sleeps"), 1);
    expect(concluded.judgement.verdict).toBe("valid");
    expect(textOf(concluded)).toMatch(
      /(c\d) has the lock, and is paused[\s\S]*\1 continues[\s\S]*the boards refuse a write of \1/i,
    );
  });

  it("given the same without tokens, then the story names the late write, and the run is invalid", () => {
    const concluded = run(builtIn("lock-holder-sleeps").replace("tokens: true", "tokens: false"), 1);
    const broken = concluded.judgement.expectations.filter(({ met }) => met === false);
    expect(broken.map(({ expects }) => expects)).toEqual(["linearizable", "no-late-writes"]);
    expect(textOf(concluded)).toMatch(/c\d wrote \d+ to "till" at [\d.]+ s, and believed that it still had the lock/);
  });

  it("given five contenders, when the lock is free, then one of them wakes up", () => {
    const concluded = run(builtIn("five-contenders"), 1);
    expect(concluded.judgement.verdict).toBe("valid");
    const woken = [...textOf(concluded).matchAll(/(\d+) of (\d+) waiting clients woke up/g)].map(
      ([, ...counts]) => counts,
    );
    expect(woken).toEqual([
      ["1", "4"],
      ["1", "4"],
    ]);
  });

  it("given boards that restart one after the other, then the elected client remains the same until the end", () => {
    const quicker = builtIn("coordination-rolling-restart").replace(
      "every: 5s, times: 5, for: 2s",
      "every: 2s, times: 5, for: 1s",
    );
    const concluded = run(quicker.replace("duration: 32s", "duration: 15s"), 1);
    expect(concluded.judgement.verdict).toBe("valid");
    const lockEvents = eventsOf(concluded.chronicle).filter((event) => event.kind === "lock");
    const duringFaults = lockEvents.filter(({ atUs }) => atUs < concluded.experiment.durationUs);
    expect(duringFaults.flatMap(({ change }) => (change.type === "holds" ? [change.token] : []))).toHaveLength(1);
  });

  it("given a queue and a lost leader, then every item is taken once, in order", () => {
    const faults =
      "[{ fault: cut, target: leader, at: 3s, for: 3s }, { fault: power-cut, target: a follower, at: 5s, for: 3s }]";
    const concluded = run(`duration: 11s\nworkload: { kind: queue }\nfaults: ${faults}`, 1);
    expect(concluded.judgement.verdict).toBe("valid");
    const taken = concluded.history.byKey.get("till.taken")?.filter(({ outcome }) => outcome === "ok") ?? [];
    expect(taken.length).toBeGreaterThan(20);
  });
});

it.each([
  ["no mutant", "1 node"],
  ["forgets-ephemerals-at-expiry", "0 nodes"],
])("given %s, when a session expires, then the story says that this deletes %s", (mutant, nodes) => {
  const concluded = run(builtInExperiment("lock-holder-cut")?.text ?? "", 1, mutantNamed(mutant)?.laws);
  const expiry = storyOf(concluded).find(({ text }) => text.includes("ends its session"));
  expect(expiry?.text).toContain(`That deletes ${nodes} in the tree.`);
});

it("given a new holder whose token is not greater, then the story names both tokens", () => {
  const holds = (atUs: number, client: string, token: number) =>
    ({
      atUs,
      kind: "lock",
      client,
      board: "pi-1",
      lock: "a",
      change: { type: "holds", token: zxidOf(token, 2), path: "/a" },
    }) as const;
  const [, second] = lockStoryOf([holds(1, "c1", 7), holds(2, "c2", 3)]);
  expect(second?.text).toContain("c2 gets the lock, with the token 3, after 7");
});
