import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { fastForward, usePatientClock } from "../../../../device/mqtt/patient-clock.fixture.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { CutterFailure } from "../cutter.ts";
import { type Circuit, LeaseKeeper } from "./lease.ts";
import { Ledger } from "./ledger.ts";

usePatientClock();

const bench = parseBench("name: rack\nboards: 2\n", "rack.yaml");
const leaseMs = 150;

let folder = "";
let ledger: Ledger;
let keeper: LeaseKeeper;
let logged: string[] = [];

beforeEach(async () => {
  folder = temporaryFolder();
  logged = [];
  ledger = await Ledger.open(folder);
  keeper = new LeaseKeeper(ledger, leaseMs, (sentence) => logged.push(sentence));
});
afterEach(async () => {
  await keeper.close();
});

/** When the lease of the only cut ends, as the cut healer reads it; 0 without a cut. */
async function leaseEndMs(): Promise<number> {
  const [file] = await ledger.list();
  return file === undefined || file.entry === null ? 0 : file.untilMs;
}

test("given a cut and a heal, then the ledger entry exists before the device cuts, and until it has healed", async () => {
  const entryCounts: number[] = [];
  const countEntries = async () => void entryCounts.push(entries());
  const circuit = circuitWith({ cut: countEntries, heal: countEntries });
  await keeper.cut(circuit);
  await keeper.heal(circuit);
  expect(entryCounts).toEqual([1, 1]);
  expect(entries()).toBe(0);
});

test("given a cut, then its lease is renewed repeatedly, at the device and in the ledger", async () => {
  const cut = vi.fn(() => Promise.resolve());
  await keeper.cut(circuitWith({ cut, isRenewed: true }));
  const firstMs = await leaseEndMs();
  await expect.poll(() => cut.mock.calls.length).toBeGreaterThanOrEqual(3);
  expect(await leaseEndMs()).toBeGreaterThan(firstMs);
});

test("given a slow device, when five calls wait for each other, then each has its own time", async () => {
  const circuit = circuitWith({ callMsMax: 5_000 });
  const calls = [1, 2, 3, 4, 5].map((port) =>
    keeper.call(circuit, () => new Promise((end) => setTimeout(end, 2_500, port))),
  );
  expect(await fastForward(Promise.all(calls))).toEqual([1, 2, 3, 4, 5]);
});

test("given a person who needs longer than a lease to pull a cable, then the ledger entry is renewed meanwhile", async () => {
  let pull = () => {};
  const cutting = keeper.cut(circuitWith({ cut: () => new Promise((resolve) => (pull = resolve)), isByHand: true }));
  await expect.poll(leaseEndMs).toBeGreaterThan(0);
  const firstMs = await leaseEndMs();
  await expect.poll(leaseEndMs).toBeGreaterThan(firstMs + leaseMs);
  pull();
  await cutting;
});

test("given a device that fails to cut, then the call rejects with the device's error, and the circuit is healed", async () => {
  const heal = vi.fn(() => Promise.resolve());
  const cutting = keeper.cut(circuitWith({ cut: () => Promise.reject(new CutterFailure("The relay sticks.")), heal }));
  await expect(cutting).rejects.toThrow("The relay sticks.");
  expect(heal).toHaveBeenCalledOnce();
  expect(keeper.held).toEqual([]);
  expect(entries()).toBe(0);
});

test("given a device that neither cuts nor heals, then the entry stays until close has healed the circuit", async () => {
  let works = false;
  const stuck = () => (works ? Promise.resolve() : Promise.reject(new CutterFailure("The relay is gone.")));
  await expect(keeper.cut(circuitWith({ cut: stuck, heal: stuck }))).rejects.toThrow("gone");
  expect(entries()).toBe(1);
  expect(logged).toEqual(["The cable pi-1: The relay is gone."]);
  works = true;
  expect(await keeper.close()).toEqual([]);
  expect(entries()).toBe(0);
});

test("given a cut that failed and could not be healed, then renewals do not cut the circuit later", async () => {
  let works = false;
  const answer = () => (works ? Promise.resolve() : Promise.reject(new CutterFailure("The relay is gone.")));
  const cut = vi.fn(answer);
  await expect(keeper.cut(circuitWith({ cut, heal: answer, isRenewed: true }))).rejects.toThrow("gone");
  const untilMs = await leaseEndMs();
  await expect.poll(leaseEndMs).toBeGreaterThan(untilMs + leaseMs);
  expect(cut).toHaveBeenCalledOnce();
  works = true;
});

test("given a device that heals at the third attempt, then the heal succeeds", async () => {
  let attempts = 0;
  const heal = () => {
    attempts += 1;
    return attempts < 3 ? Promise.reject(new CutterFailure("not yet")) : Promise.resolve();
  };
  const circuit = circuitWith({ heal });
  await keeper.cut(circuit);
  await keeper.heal(circuit);
  expect(attempts).toBe(3);
});

test("given an entry that cannot be removed at the first attempt, then a heal removes it at the next", async () => {
  const circuit = circuitWith({});
  await keeper.cut(circuit);
  vi.spyOn(ledger, "remove").mockRejectedValueOnce(new CutterFailure("The disk does not answer."));
  await keeper.heal(circuit);
  expect(entries()).toBe(0);
});

test("given a device that never answers, then a heal times out, the entry stays, and close reports the cut", async () => {
  const retryTimes = { duringRunMs: 30, atCloseMs: 30 };
  const impatient = new LeaseKeeper(await Ledger.open(folder), leaseMs, () => undefined, retryTimes);
  const heal = (signal: AbortSignal) =>
    new Promise<never>((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  const circuit = circuitWith({ heal });
  await impatient.cut(circuit);
  // Not earlier: on a busy machine, the cut may take longer.
  Object.assign(circuit, { callMsMax: 20 });
  await expect(impatient.heal(circuit)).rejects.toThrow("no answer within 0.02 s");
  expect(entries()).toBe(1);
  expect(await impatient.close()).toEqual([expect.stringMatching(/^The cable pi-1 is still cut: .*Pull it\.$/)]);
  expect(entries()).toBe(1);
});

test("given a ledger entry that was deleted, then its lease cannot be renewed, and the cable is healed with a log line", async () => {
  const heal = vi.fn(() => Promise.resolve());
  await keeper.cut(circuitWith({ heal }));
  for (const name of readdirSync(folder)) rmSync(join(folder, name));
  await expect.poll(() => heal).toHaveBeenCalledOnce();
  expect(logged).toEqual([expect.stringContaining("its lease cannot be renewed")]);
});

test("given overlapping calls for one circuit, then they run in order, and the last one decides", async () => {
  const done: string[] = [];
  const circuit = circuitWith({ cut: async () => void done.push("cut"), heal: async () => void done.push("heal") });
  await Promise.all([keeper.cut(circuit), keeper.heal(circuit), keeper.cut(circuit), keeper.cut(circuit)]);
  expect(done).toEqual(["cut", "heal", "cut", "cut"]);
  expect(entries()).toBe(1);
});

test("given a cut that is still waiting for its device, when the leases are closed, then it is not made", async () => {
  let finish = () => {};
  const cut = vi.fn(() => new Promise<void>((resolve) => (finish = resolve)));
  const running = keeper.cut(circuitWith({ cut }));
  const waiting = expect(keeper.cut(circuitWith({ cut }))).rejects.toThrow("its cutter is closed");
  await expect.poll(() => cut).toHaveBeenCalledOnce();
  const closing = keeper.close();
  finish();
  expect(await closing).toEqual([]);
  await Promise.all([running, waiting]);
  expect(cut).toHaveBeenCalledOnce();
  expect(entries()).toBe(0);
});

function circuitWith(parts: Partial<Circuit>): Circuit {
  return {
    target: { kind: "cable", cable: "pi-1", direction: "both" },
    label: "The cable pi-1",
    device: "a relay",
    entry: {
      what: { kind: "cable", cable: "pi-1", direction: "both" },
      devices: ["a relay"],
      bench,
      folder: "/",
      hosts: {},
    },
    isRenewed: false,
    callMsMax: 60_000,
    cut: () => Promise.resolve(),
    heal: () => Promise.resolve(),
    isByHand: false,
    advice: "Pull it.",
    ...parts,
  };
}

function entries(): number {
  return readdirSync(folder).length;
}
