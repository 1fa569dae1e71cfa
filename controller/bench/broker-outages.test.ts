import { describe, expect, it } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import type { BrokerOutage } from "../base/bench.ts";
import { concludeFromEvents } from "../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { caveats } from "../experiment/report/caveats.ts";
import { brokerLostSince } from "./broker-outages.ts";
import { runInRealTime } from "./run.ts";
import { createStandIn } from "./stand-in-bench.fixture.ts";

const bench = parseBench("boards: 3\nbrokers: [{ name: broker, address: 192.168.7.2 }]", "bench.yaml");
const experiment = parseExperiment(
  `duration: 6s
faults: [{ fault: cut, target: a follower, at: 3s, for: 1s }]
expect: [linearizable, available within 500ms of fault]`,
  "short.yaml",
);

/** Runs the experiment with a broker that is silent from `fromUs` of the run; from the bench's start if that is `null`. */
async function runWithOutage(fromUs: number | null, forUs = Number.POSITIVE_INFINITY) {
  const { bench: standIn, time, passUntilSettled } = createStandIn(experiment, bench);
  let outages: readonly BrokerOutage[] = [];
  const silence = async (afterUs: number) => {
    await time.sleep(afterUs);
    const outage = { broker: "broker", fromUs: time.nowUs(), toUs: null };
    outages = [outage];
    await standIn.carryOut({ kind: "cut", cable: "broker", direction: "both" });
    await time.sleep(forUs);
    await standIn.carryOut({ kind: "heal", cable: "broker" });
    outages = [{ ...outage, toUs: time.nowUs() }];
  };
  if (fromUs === null) void silence(0);
  const openJournal = () => {
    void silence(fromUs ?? 0);
    return null;
  };
  const rack = { ...standIn, brokerOutages: () => outages };
  const settings = { seed: 1, time, isInterrupted: () => false, openJournal };
  const { run, events } = await passUntilSettled(runInRealTime(experiment, rack, settings));
  return concludeFromEvents(experiment, bench, run, events);
}

describe("a rack whose broker stops answering", () => {
  it("given an outage before the first leader, then the error names the broker", async () => {
    await expect(runWithOutage(null)).rejects.toThrow(/^The broker broker at 192.168.7.2 stopped answering.*doctor/);
  });

  it.each([500_000, 2_900_000, 5_900_000])("given an outage from %d µs on, then the run is unknown", async (fromUs) => {
    const { judgement } = await runWithOutage(fromUs);
    expect(judgement).toMatchObject({ verdict: "unknown", findings: [], hardwareFailure: { device: "broker" } });
  });

  it("given a short outage in which a deadline passes, then that promise is not decided", async () => {
    const { judgement } = await runWithOutage(2_900_000, 1_000_000);
    expect(judgement.verdict).toBe("unknown");
    expect(judgement.expectations[1]?.detail).toMatch(
      /^Not decided after the fault .* the broker broker did not answer/,
    );
  });

  it("given a short outage that affects no promise, then the run is valid, and mentions it", async () => {
    const concluded = await runWithOutage(200_000, 200_000);
    expect(concluded.judgement.verdict).toBe("valid");
    expect(caveats(concluded)).toContainEqual(expect.stringContaining("The broker broker did not answer"));
  });
});

describe("an outage at the end of a run on a machine that stalled", () => {
  const zeroUs = 100_000_000;

  function detailOf(stallUs: number, toUs: number | null) {
    const rack = { bench, brokerOutages: () => [{ broker: "broker", fromUs: zeroUs + 5_000_000, toUs }] };
    const stall = { fromUs: stallUs, toUs: stallUs + 600_000, lostUs: 600_000 };
    return brokerLostSince(rack, zeroUs, zeroUs + 6_000_000, [stall])?.detail;
  }

  it("given a stall during an outage that has ended, then the failure blames this machine", () => {
    expect(detailOf(6_500_000, zeroUs + 7_600_000)).toMatch(/while this machine stalled.*Repeat the run/);
  });

  it("given a stall long before the outage, then the failure blames the broker", () => {
    expect(detailOf(500_000, zeroUs + 7_600_000)).toMatch(/stopped answering.*doctor/);
  });

  it("given a broker that is still silent, then the failure blames the broker", () => {
    expect(detailOf(6_500_000, null)).toMatch(/stopped answering.*doctor/);
  });
});
