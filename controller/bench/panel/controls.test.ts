import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { panelRunOf } from "../../page/live/live-panel.ts";
import { LiveRun } from "../../page/live/live-run.ts";
import { readFreeExperiment } from "../../page/site.ts";
import { simulateInRealTime } from "../simulated.ts";
import { realTime } from "../time.ts";
import { operate, type PanelParts } from "./controls.ts";
import { createPanelBench } from "./panel-bench.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const time = { ...realTime, nowUs: () => Date.now() * 1_000 };
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

/** A panel on three simulated boards that have elected a leader. */
async function start({ pulledByHand = [] }: { readonly pulledByHand?: readonly string[] } = {}) {
  const experiment = readFreeExperiment();
  const simulated = simulateInRealTime(parseBench("boards: 3", "bench.yaml"), experiment, { seed: 1, time });
  const bench = { ...simulated, pulledByHand };
  const run = await LiveRun.start(experiment, bench, time);
  const panelBench = createPanelBench(bench, panelRunOf(run, bench, experiment), time);
  const hand = { press: (_place: number): void => undefined, turn: (_position: number): void => undefined };
  const shown = { degrees: 0, darkUs: [0, 0, 0], log: [] as string[] };
  const parts: PanelParts = {
    onPress: (press) => Object.assign(hand, { press }),
    onTurn: (turn) => Object.assign(hand, { turn }),
    light: (place, isLit) => isLit || shown.darkUs.splice(place, 1, time.nowUs()),
    point: (degrees) => Object.assign(shown, { degrees }),
  };
  const plug = new AbortController();
  void operate(panelBench, parts, { time, signal: plug.signal, log: (sentence) => shown.log.push(sentence) });
  onTestFinished(async () => void (await Promise.all([plug.abort(), run.close(), simulated.close()])));
  await pass(1_500);
  const steadilyLit = () => shown.darkUs.flatMap((atUs, place) => (time.nowUs() - atUs > 400_000 ? [place] : []));
  return { run, hand, shown, plug, steadilyLit, cut: async () => (await panelBench.read()).cut };
}

describe("the controls of a panel", () => {
  it("when the leader's button is pressed, then another LED lights, and the next press heals the cable", async () => {
    const { run, hand, steadilyLit, cut } = await start();
    const [leader = -1] = steadilyLit();
    hand.press(leader);
    await pass(2_000);
    expect(await cut()).toEqual([`pi-${leader + 1}`]);
    expect(steadilyLit()).toEqual([expect.toSatisfy((place) => place !== leader)]);
    expect(run.recorder.film.summary.outages).toMatchObject([{ toUs: null, leaseEndsUs: expect.any(Number) }]);
    hand.press(leader);
    await pass(100);
    expect(await cut()).toEqual([]);
  });

  it("when the knob is turned up, then that is one change, and the needle falls until the panel is unplugged", async () => {
    const { run, hand, shown, plug } = await start();
    expect(shown.degrees).toBeGreaterThan(30);
    for (const position of [0.3, 0.6, 1]) {
      hand.turn(position);
      await pass(100);
    }
    await pass(3_000);
    expect(shown).toMatchObject({ degrees: 0, log: ["90 % of the packets are lost."] });
    plug.abort();
    const { answers } = run.recorder;
    await pass(3_000);
    expect(run.recorder.answers).toBeGreaterThan(answers + 5);
  });

  it("when the panel is unplugged, then its cuts heal, and those of the page stay", async () => {
    const { run, hand, plug, cut } = await start();
    hand.press(0);
    hand.press(1);
    await pass(200);
    await run.act({ name: "heal", target: "pi-2" });
    await pass(200);
    await run.act({ name: "cut", target: "pi-2" });
    plug.abort();
    await pass(200);
    expect(await cut()).toEqual(["pi-2"]);
  });

  it("given a cable that only a person can pull, when its button is pressed, then the panel says so", async () => {
    const { hand, shown, cut } = await start({ pulledByHand: ["pi-1"] });
    hand.press(0);
    await pass(100);
    expect([await cut(), shown.log]).toEqual([[], ['The cutter of pi-1 is "hand": pull the cable.']]);
  });
});
