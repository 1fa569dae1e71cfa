import { describe, expect, test } from "vitest";
import { cablesPulledByHand, parseBench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { Cut } from "../local/cabling.ts";
import { RackCabling } from "./rack-cabling.ts";

/** Three boards whose cutter takes two seconds for each change, in virtual time. */
function createRack(cutter: string, bypasses: readonly string[] = []) {
  const boards = [1, 2, 3].map((number) => ({ name: `pi-${number}`, address: `192.0.2.${number}` }));
  const bench = parseBench(JSON.stringify({ name: "rack", boards, cutter }), "bench.yaml");
  let nowUs = 0;
  const time = {
    nowUs: () => nowUs,
    wallUs: () => nowUs,
    sleep(us: number): Promise<void> {
      nowUs += us;
      return Promise.resolve();
    },
  };
  const out = new Set<string>();
  const failing = new Set<string>();
  const done: string[] = [];
  const warnings: string[] = [];
  async function carryOut(action: BenchAction): Promise<null> {
    if (action.kind !== "cut" && action.kind !== "heal") return null;
    const change = `${action.kind} ${action.cable}`;
    if (failing.has(change)) throw new BenchFailure(`${change} has failed.`);
    done.push(`${change} at ${nowUs / 1e6} s`);
    await time.sleep(2_000_000);
    if (action.kind === "cut") out.add(action.cable);
    else out.delete(action.cable);
    return null;
  }
  const cabling = new RackCabling({
    rack: {
      bench,
      carryOut,
      bypasses: { predict: () => Promise.resolve(bypasses) },
      pulledByHand: cablesPulledByHand(bench),
      observeCable: (cable) => (out.has(cable) ? "cut" : "whole"),
    },
    time,
    onEvent: () => undefined,
    warn: (sentence) => warnings.push(sentence),
  });
  return { cabling, out, failing, done, warnings, untilIdle: () => cabling.keepLeases(() => cabling.isIdle) };
}

function both(...cables: readonly string[]): readonly Cut[] {
  return cables.map((cable) => ({ cable, direction: "both" }));
}

describe("the cables of a rack", () => {
  test("the time of several cuts begins with the last one", async () => {
    const { cabling, done, untilIdle } = createRack("hand");
    await cabling.cutAll(both("pi-1", "pi-2"), 1_000);
    expect(cabling.cuts.map(({ remainingMs }) => remainingMs)).toEqual([1_000, 1_000]);
    await untilIdle();
    expect(done).toEqual(["cut pi-1 at 0 s", "cut pi-2 at 2 s", "heal pi-1 at 5 s", "heal pi-2 at 7 s"]);
    expect(cabling.cuts).toEqual([]);
  });

  test("a cut that another link would bypass is refused before any cable is touched", async () => {
    const { cabling, done } = createRack("hand", ["pi-1 is also connected by wlan0."]);
    await expect(cabling.cutAll(both("pi-1"), 1_000)).rejects.toThrow("pi-1 is also connected by wlan0.");
    expect([done, cabling.cuts]).toEqual([[], []]);
  });

  test("the rack is not idle while the links are read for a cut, so its holder does not close it", async () => {
    const { cabling } = createRack("firewall");
    const cutting = cabling.cutAll(both("pi-1"), 1_000);
    expect(cabling.isIdle).toBe(false);
    await cutting;
  });

  test("a cut ends early when the person plugs its cable in", async () => {
    const { cabling, out, done, untilIdle } = createRack("hand");
    await cabling.cutAll(both("pi-1"), 60_000);
    out.clear();
    await untilIdle();
    expect(done).toEqual(["cut pi-1 at 0 s", "heal pi-1 at 2 s"]);
  });

  test("a cable that was pulled without a request counts as cut, and only cut cables are healed", async () => {
    const { cabling, out, done } = createRack("hand");
    out.add("pi-3");
    expect(cabling.cuts).toEqual([{ cable: "pi-3", direction: "both", remainingMs: null }]);
    await Promise.all([cabling.heal("pi-2"), cabling.heal("pi-3")]);
    expect(done).toEqual(["heal pi-3 at 0 s"]);
  });

  test("a cut of the page has no lease here, and adds up with one in the other direction", async () => {
    const { cabling } = createRack("firewall");
    await cabling.carryOut({ kind: "cut", cable: "pi-1", direction: "fromFirstEnd" });
    expect(cabling.isIdle).toBe(true);
    await cabling.cutAll([{ cable: "pi-1", direction: "fromSecondEnd" }], 5_000);
    expect(cabling.cuts).toEqual([{ cable: "pi-1", direction: "both", remainingMs: 5_000 }]);
  });

  test("when one cut fails, then the others of its request are healed, and earlier ones stay", async () => {
    const { cabling, out, failing } = createRack("firewall");
    await cabling.cutAll(both("pi-1"), 60_000);
    failing.add("cut pi-3");
    await expect(cabling.cutAll(both("pi-1", "pi-2", "pi-3"), 5_000)).rejects.toThrow("cut pi-3 has failed.");
    expect([...out]).toEqual(["pi-1"]);
    expect(cabling.cuts).toEqual([{ cable: "pi-1", direction: "both", remainingMs: expect.any(Number) }]);
  });

  test("when the heal at the end of a lease fails, then that is reported once, and the cable still counts as cut", async () => {
    const { cabling, failing, warnings, untilIdle } = createRack("firewall");
    await cabling.cutAll(both("pi-1"), 1_000);
    failing.add("heal pi-1");
    await untilIdle();
    await expect.poll(() => warnings).toEqual(["heal pi-1 has failed."]);
    expect(cabling.cuts).toEqual([{ cable: "pi-1", direction: "both", remainingMs: null }]);
  });

  test.each([
    ["virtual", both("pi-1"), /^The cable pi-1 has no cutter: .* "cutter: hand"/],
    ["firewall", both("pi-1", "broker"), /^The cable broker ends at no board/],
    ["hand", [{ cable: "pi-1", direction: "fromFirstEnd" }] as const, /cannot cut one direction of pi-1/],
  ])("given the cutter %s and a cut that it cannot make, then nothing is cut", async (cutter, cuts, message) => {
    const { cabling, done } = createRack(cutter);
    await expect(cabling.cutAll(cuts, 1_000)).rejects.toThrow(message);
    expect(done).toEqual([]);
  });
});
