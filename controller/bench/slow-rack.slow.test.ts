import { describe, expect, inject, it } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import type { BoardRecord, ExperimentBench } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { concludeFromEvents } from "../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { subjectOf } from "./action-queue.ts";
import { runInRealTime } from "./run.ts";
import { createStandIn } from "./stand-in-bench.fixture.ts";

const bench = parseBench(
  `
boards: [{ name: pi-1, power: "hub:1" }, { name: pi-2, power: "hub:2" }, { name: pi-3, power: "hub:3" }]
powerSources: [{ name: hub, driver: usb-hub, location: 1-1 }]
cutters: [{ name: relays, driver: usb-relay, serialPort: /dev/ttyUSB0 }]
cables:
  - { name: pi-1, ends: [pi-1, "switch:1"], cutter: "relays:1" }
  - { name: pi-2, ends: [pi-2, "switch:2"], cutter: "relays:2" }
  - { name: pi-3, ends: [pi-3, "switch:3"], cutter: "relays:3" }
`,
  "rack.yaml",
);
const second = 1_000_000;

type Rack = {
  /** The seconds from the confirmation of a command to its effect. */
  readonly takes?: { readonly [Kind in BenchAction["kind"]]?: number };
  readonly timesOut?: BenchAction["kind"];
  /** The seconds from the return of a carrier to the return of the board's messages. */
  readonly reconnects?: number;
  /** The seconds for which a cable still looks whole after its cut. */
  readonly hidesCuts?: number;
};

async function run(faults: string, expects: string, { takes = {}, timesOut, reconnects = 0, hidesCuts = 0 }: Rack) {
  const text = `duration: 6s\nworkload: { clients: 1 }\nfaults: [${faults}]\nexpect: [linearizable, ${expects}]`;
  const experiment = parseExperiment(text, "tried.yaml");
  const { bench: instant, time, passUntilSettled } = createStandIn(experiment, bench);
  const latest = new Map<string, BenchAction>();
  const carriers: BoardRecord[] = [];
  let hiddenUntilUs = 0;

  async function takeEffect(action: BenchAction, afterSeconds: number): Promise<void> {
    await time.sleep(afterSeconds * second);
    if (latest.get(subjectOf(action)) !== action) return;
    if ("cable" in action) {
      const happening = { kind: "carrier", interface: "eth0", up: action.kind === "heal", withinUs: 0 };
      const record = { number: 0, boot: 1, wallUs: time.wallUs(), monotonicUs: time.nowUs(), happening };
      carriers.push({ board: action.cable, record });
    }
    if (action.kind === "heal") await time.sleep(reconnects * second);
    await instant.carryOut(action);
  }

  const rack: ExperimentBench = {
    ...instant,
    kind: "rack",
    observeCable: (name) => (time.nowUs() < hiddenUntilUs ? "whole" : instant.observeCable(name)),
    async carryOut(action) {
      if (action.kind === "cut") hiddenUntilUs = time.nowUs() + hidesCuts * second;
      if (action.kind === timesOut) {
        await time.sleep(5 * second);
        throw new Error("no answer.");
      }
      latest.set(subjectOf(action), action);
      void takeEffect(action, takes[action.kind] ?? 0);
      return null;
    },
    async flightRecords() {
      const own = [...new Set(await instant.flightRecords())].toSorted((a, b) => a.record.number - b.record.number);
      const all = [...own, ...carriers].toSorted((a, b) => a.record.wallUs - b.record.wallUs);
      return all.map(({ board, record }, at) => ({ board, record: { ...record, number: at + 1 } }));
    },
  };
  const outcome = await passUntilSettled(
    runInRealTime(experiment, rack, { seed: 1, time, isInterrupted: () => false }),
  );
  const { judgement, waits, chronicle } = concludeFromEvents(experiment, bench, outcome.run, outcome.events);
  const waited = waits.map(
    ({ step, commandedUs, readyUs }) => `${step} ${Math.round((readyUs - commandedUs) / second)}`,
  );
  return { ...judgement, waited, faults: chronicle.faults.map(({ fault }) => fault.kind) };
}

const never = Number.POSITIVE_INFINITY;
const cutAll = "{ fault: cut, target: all, at: 1s, for: 2s }";
const powerCutAll = "{ fault: power-cut, target: all, at: 1s, for: 2500ms }";
const afterHeal = "available within 2s of heal";

describe("a run on a rack", () => {
  it("given boards that boot for 10 s, then the schedule waits, and no deadline includes that time", async () => {
    const expects = `leader within 2s of heal, ${afterHeal}, available within 4500ms of fault`;
    const judged = await run(powerCutAll, expects, { takes: { start: 10 } });
    expect(judged).toMatchObject({ verdict: "valid", waited: ["begin 0", "end 10"] });
  });

  it.each([3.2, 6.5])(
    "given a cut of 3 s that shows after %d s, then no cutter is blamed, nor the cluster",
    async (hidesCuts) => {
      const judged = await run(cutAll.replace("2s", "3s"), "available within 4800ms of fault", { hidesCuts });
      expect(judged).toMatchObject({ verdict: "valid", faults: ["cut"] });
    },
  );

  it("given links that negotiate for 4 s, then the next cut waits, and no cable counts as pulled by hand", async () => {
    const cuts = "{ fault: cut, target: the next board, at: 1s, every: 2s, times: 2, for: 1s }";
    expect(await run(cuts, "available within 2s of fault", { takes: { heal: 4 } })).toMatchObject({
      verdict: "valid",
      waited: ["begin 0", "end 4", "begin 0", "end 4"],
      faults: ["cut", "cut"],
    });
  });

  it("given a cut that takes effect 2 s after its confirmation, then deadlines count from the lost carrier", async () => {
    const cut = "{ fault: cut, target: leader, at: 500ms, for: 4s }";
    const judged = await run(cut, "leader within 1500ms of fault", { takes: { cut: 2 } });
    expect(judged).toMatchObject({ verdict: "valid", waited: ["begin 2", "end 0"], faults: ["cut"] });
  });

  it("given a flapping cable, then the schedule waits only at its end", async () => {
    const flap = "{ fault: flap, target: a follower, at: 1s, for: 2s, period: 1s }";
    expect(await run(flap, afterHeal, { takes: { heal: 4 } })).toMatchObject({
      verdict: "valid",
      waited: ["begin 0", expect.stringMatching(/^end [34]$/)],
    });
  });

  it("given a board that boots while its cable is cut, then the schedule waits for it after the heal", async () => {
    const faults = "{ fault: cut, target: pi-1, at: 1s, for: 3s }, { fault: power-cut, target: pi-1, at: 2s, for: 1s }";
    expect(await run(faults, afterHeal, { takes: { start: 6 } })).toMatchObject({
      verdict: "valid",
      waited: ["begin 0", "begin 0", "end 0", "end 5"],
    });
  });

  it("given boards that have their carrier back but stay silent for 4 s, then the run is invalid", async () => {
    const judged = await run(cutAll, afterHeal, { takes: { heal: 1 }, reconnects: 4 });
    expect(judged).toMatchObject({ verdict: "invalid", waited: ["begin 0", "end 1"] });
  });

  it.runIf(inject("isThorough"))(
    "given a board that has its carrier back and never recovers, then the run is invalid",
    async () => {
      const judged = await run("{ fault: cut, target: pi-1, at: 1s, for: 1s }", afterHeal, { reconnects: never });
      expect(judged.verdict).toBe("invalid");
      expect(judged.hardwareFailure).toBeUndefined();
    },
  );

  it.each<[string, string, Rack, string, RegExp]>([
    [
      "a cutter times out",
      cutAll,
      { timesOut: "cut" },
      "relays",
      /^The cutter relays did not cut the cable pi-1: no answer/,
    ],
    [
      "a power source times out",
      powerCutAll,
      { timesOut: "start" },
      "hub",
      /^The power source hub did not switch pi-1 on/,
    ],
    [
      "a cable bypasses its cutter",
      cutAll.replace("2s", "4s"),
      { takes: { cut: never } },
      "relays",
      /still carries data/,
    ],
    ["a board has another outlet", powerCutAll, { takes: { powerOff: never } }, "hub", /still answers/],
    ["a board does not boot", powerCutAll, { takes: { start: never } }, "pi-1", /did not start within 120 s/],
  ])("given that %s, then the run is unknown, and names the device", async (_, faults, rack, device, detail) => {
    expect(await run(faults, `${afterHeal}, available within 5s of fault`, rack)).toMatchObject({
      verdict: "unknown",
      hardwareFailure: { device, detail: expect.stringMatching(detail) },
    });
  });

  it("given a deadline that was missed before a device failed, then the run stays invalid", async () => {
    const judged = await run(cutAll, "available within 1s of fault", { timesOut: "heal" });
    expect(judged).toMatchObject({ verdict: "invalid", hardwareFailure: { device: "relays" } });
  });
});
