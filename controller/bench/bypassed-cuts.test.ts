import { describe, expect, it } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import type { BoardRecord, Bypasses, ExperimentBench } from "../base/bench.ts";
import { concludeFromEvents } from "../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { caveats } from "../experiment/report/caveats.ts";
import { runInRealTime } from "./run.ts";
import { createStandIn } from "./stand-in-bench.fixture.ts";

const onWifi = "It has Wi-Fi.";
const twoCuts = `
duration: 9s
workload: { clients: 1 }
faults: [{ fault: cut, target: leader, at: 500ms, every: 4500ms, times: 2, for: 3100ms }]
expect: [linearizable, leader within 2s of fault]
`;

/** The moment at which all boards get Wi-Fi. `unnoticed`: it was always there, but no check finds it. */
type Moment = "before the run" | "during the first cut" | "between the cuts" | "with the second cut" | "unnoticed";

/** A rack on which a cut takes the cable's carrier, unless a firewall makes it, but has no other effect while there is Wi-Fi. */
function start(cutter: "hand" | "firewall", moment: Moment, text = twoCuts) {
  const bench = parseBench(`boards: 3\ncutter: ${cutter}`, "rack.yaml");
  const experiment = parseExperiment(text, "tried.yaml");
  const { bench: wired, time, passUntilSettled } = createStandIn(experiment, bench);
  const actions: string[] = [];
  const out = new Set<string>();
  const carriers: BoardRecord[] = [];
  const actionsBefore = { "before the run": 0, unnoticed: 0, "between the cuts": 2, "with the second cut": 3 };
  const hasWifi = () =>
    moment === "during the first cut" ? time.nowUs() > 3_000_000 : actions.length >= actionsBefore[moment];
  const isBypassed = (cable: string) => cutter !== "firewall" && hasWifi() && out.has(cable);
  const bypasses: Bypasses = {
    predict: (cables) => Promise.resolve(hasWifi() && cables.length > 0 ? [onWifi] : []),
    isBypassed,
    confirm: (cable) => Promise.resolve(isBypassed(cable) ? onWifi : null),
  };
  const rack: ExperimentBench = {
    ...wired,
    kind: "rack",
    ...(moment !== "unnoticed" && { bypasses }),
    pulledByHand: cutter === "hand" ? bench.cables.map(({ name }) => name) : [],
    observeCable: (cable) => (cutter !== "firewall" && out.has(cable) ? "cut" : wired.observeCable(cable)),
    carryOut(action) {
      if (action.kind !== "cut" && action.kind !== "heal") return wired.carryOut(action);
      if (action.kind === "heal" && !out.delete(action.cable)) return Promise.resolve(null);
      if (action.kind === "cut") out.add(action.cable);
      actions.push(action.kind);
      const happening = { kind: "carrier", interface: "eth0", up: action.kind === "heal" };
      const record = { number: 0, boot: 1, wallUs: time.wallUs(), monotonicUs: time.nowUs(), happening };
      if (cutter !== "firewall") carriers.push({ board: action.cable, record });
      if (action.kind === "heal" || !hasWifi()) return wired.carryOut(action);
      // A rack confirms a person's pull only when the connections over the cable have ended.
      return cutter === "hand" && moment !== "unnoticed" ? Promise.reject(new Error(onWifi)) : Promise.resolve(null);
    },
    async flightRecords() {
      const own = [...new Set(await wired.flightRecords())].toSorted((a, b) => a.record.number - b.record.number);
      const all = [...own, ...carriers].toSorted((a, b) => a.record.wallUs - b.record.wallUs);
      return all.map(({ board, record }, at) => ({ board, record: { ...record, number: at + 1 } }));
    },
  };
  const announced: string[] = [];
  const running = runInRealTime(experiment, rack, {
    seed: 1,
    time,
    isInterrupted: () => false,
    onEvent: (event) => event.kind === "step" && announced.push(event.step),
  });
  const concluded = passUntilSettled(running).then(({ run, events }) =>
    concludeFromEvents(experiment, bench, run, events),
  );
  return { concluded, actions, announced };
}

describe.each(["hand", "firewall"] as const)("a rack with the cutter %s", (cutter) => {
  it("given Wi-Fi before the run, then the run is refused, and nothing is cut", async () => {
    const { concluded, actions } = start(cutter, "before the run");
    await expect(concluded).rejects.toThrow(`A cut would not separate the boards.\n${onWifi}`);
    expect(actions).toEqual([]);
  });

  it("given Wi-Fi between two cuts, then the run ends as unknown before the second", async () => {
    const { concluded, actions } = start(cutter, "between the cuts");
    expect(await concluded).toMatchObject({
      judgement: { verdict: "unknown", hardwareFailure: { detail: onWifi } },
      run: { faults: { cut: 1 } },
    });
    expect(actions).toEqual(["cut", "heal"]);
  });

  it("given Wi-Fi that comes up with a cut, then that cut does not count, its cable is healed, and the cluster is not blamed", async () => {
    const { concluded, actions, announced } = start(cutter, "with the second cut");
    expect(await concluded).toMatchObject({
      judgement: { verdict: "unknown", hardwareFailure: { detail: expect.stringContaining(onWifi) } },
      run: { faults: { cut: 1 } },
    });
    expect(actions).toEqual(["cut", "heal", "cut", "heal"]);
    expect(announced).toEqual(cutter === "hand" ? ["begin", "end"] : ["begin", "end", "begin"]);
  });
});

it("given Wi-Fi that takes over while a pulled cable is out, then the cut does not count, and is not called over", async () => {
  const { concluded, actions, announced } = start("hand", "during the first cut");
  const { judgement, run } = await concluded;
  expect([judgement.verdict, judgement.hardwareFailure?.detail, run.faults]).toEqual(["unknown", onWifi, {}]);
  expect([actions, announced]).toEqual([["cut", "heal"], ["begin"]]);
});

it("given Wi-Fi and an experiment without cuts, then the run is valid", async () => {
  const { concluded } = start("hand", "before the run", "duration: 1s\nexpect: [linearizable]");
  expect((await concluded).judgement.verdict).toBe("valid");
});

it("given Wi-Fi that no check has found, then the records show that the lost carrier had no effect", async () => {
  const concluded = await start("hand", "unnoticed").concluded;
  expect(concluded.judgement.verdict).toBe("unknown");
  expect(caveats(concluded).join()).toMatch(/The cable pi-\d lost its carrier, but no board lost its leader/);
});
