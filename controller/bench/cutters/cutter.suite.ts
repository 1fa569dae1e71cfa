/** The tests that every cutter must pass. Each driver runs them against a real or simulated device. */

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { Cable } from "../../../hardware/bench.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { type CircuitState, CutterFailure, type OpenCutter } from "./cutter.ts";
import { retry } from "./deadline.ts";
import { LeaseKeeper } from "./leases/lease.ts";
import { Ledger } from "./leases/ledger.ts";

/** A cutter, at least two of its cables, and the device behind it. */
export type CutterSetup = {
  readonly cutter: OpenCutter;
  readonly cables: readonly [Cable, Cable, ...Cable[]];
  readonly peer: CutterPeer;
};

/** Access to the device without the driver. Unsupported members are `null`. */
export type CutterPeer = {
  /** The actual state of the circuit: the level of the pin, the port in the kernel, or the frames that arrive. */
  look(cable: Cable): CircuitState | Promise<CircuitState>;
  /** Changes the circuit without the driver, like a button, another program or an operator. */
  readonly change: ((cable: Cable, state: "whole" | "both") => void | Promise<void>) | null;
  readonly troubles: {
    /** The device is disconnected and later returns. It may lose its state. */
    readonly unplugged: Trouble | null;
    /** The device is connected but does not answer. */
    readonly silent: Trouble | null;
    /** The device answers late, but within all timeouts. */
    readonly slow: Trouble | null;
    /** The device sends invalid answers, rejects requests, or does not do what it confirms. */
    readonly wrong: Trouble | null;
  };
  /** The shortest lease that the tests may use, for a cutter with `healsByItself`. */
  readonly leaseMsMin: number | null;
  /** Removes the device. Called once, also after a failed test. */
  dispose(): void | Promise<void>;
};

/** A fault of a device, from `begin` to `end`. */
export type Trouble = { begin(): void | Promise<void>; end(): void | Promise<void> };

/** The deadlines of calls. A busy machine keeps the long one. The short one is for calls that may fail. */
const callMsMax = { working: 60_000, troubled: 1_000 } as const;
/** Longer than any test. */
const longLeaseMs = 600_000;

/**
 * Defines the tests of a cutter. They share one device, from `setUp` to `peer.dispose`, which is called as in a run: one call
 * at a time. All cables are healed before each test, and the last test closes the cutter.
 */
export function describeCutter(title: string, setUp: () => Promise<CutterSetup>): void {
  describe(title, () => {
    let setup: CutterSetup | null = null;
    let cutter: OpenCutter;
    let peer: CutterPeer;
    let first: Cable;
    let second: Cable;
    let inTrouble: Trouble | null = null;
    let deadlineMs: number = callMsMax.working;
    let leases: LeaseKeeper;
    const folder = useTemporaryFolder();

    beforeAll(async () => {
      leases = new LeaseKeeper(await Ledger.open(folder), longLeaseMs, () => undefined);
      setup = await setUp();
      ({ cutter, peer } = setup);
      [first, second] = setup.cables;
    });
    beforeEach(async () => {
      for (const cable of setup?.cables ?? []) await eventually(() => heal(cable));
    });
    afterEach(() => leaveTrouble());
    afterAll(async () => {
      await leases.close();
      await setup?.cutter.close();
      await setup?.peer.dispose();
    });

    const call = <Value>(act: (signal: AbortSignal) => Promise<Value>): Promise<Value> =>
      leases.call({ device: cutter.name, label: cutter.name, callMsMax: deadlineMs }, act);
    const cut = (cable: Cable, direction: CutDirection = "both", leaseMs = longLeaseMs): Promise<void> =>
      call((signal) => cutter.cut(cable, direction, leaseMs, signal));
    const heal = (cable: Cable): Promise<void> => call((signal) => cutter.heal(cable, signal));
    const read = (cable: Cable): Promise<CircuitState> => call((signal) => cutter.read(cable, signal));
    const identify = () => call((signal) => cutter.identify(signal));
    /** Checks the state reported by the driver and the actual state. */
    async function expectState(cable: Cable, state: CircuitState): Promise<void> {
      expect(await read(cable)).toBe(state);
      await expectCircuit(cable, state);
    }
    async function expectCircuit(cable: Cable, state: CircuitState): Promise<void> {
      await expect.poll(() => peer.look(cable)).toBe(state);
    }
    /** If the driver reports a state, it must be the actual one. The driver may also fail to read it. */
    async function expectTruthfulRead(cable: Cable): Promise<void> {
      const end = await settled(read(cable));
      if (end.ok) await expectCircuit(cable, end.value);
      else expect(end.reason).toBeInstanceOf(CutterFailure);
    }
    async function enterTrouble(trouble: Trouble): Promise<void> {
      inTrouble = trouble;
      await trouble.begin();
    }
    async function leaveTrouble(): Promise<void> {
      const trouble = inTrouble;
      inTrouble = null;
      await trouble?.end();
      deadlineMs = callMsMax.working;
    }
    /** Retries a call, each time with a longer deadline: a device that has returned may need time to start. */
    async function eventually(attempt: () => Promise<unknown>): Promise<void> {
      deadlineMs = callMsMax.troubled;
      const attemptLonger = () => {
        deadlineMs = Math.min(2 * deadlineMs, callMsMax.working);
        return attempt();
      };
      await retry(attemptLonger, callMsMax.working);
      deadlineMs = callMsMax.working;
    }
    async function expectToWorkAgain(): Promise<void> {
      await leaveTrouble();
      await eventually(() => cut(first));
      await expectState(first, "both");
      await heal(first);
      await expectState(first, "whole");
    }

    test("given whole cables, then they are whole and read as whole", async () => {
      await expectState(first, "whole");
      await expectState(second, "whole");
    });

    test("given a whole cable, when it is cut and healed, then each change is made and reported", async () => {
      await cut(first);
      await expectState(first, "both");
      await heal(first);
      await expectState(first, "whole");
    });

    test("given a cut cable, when it is cut again, then it stays cut", async () => {
      await cut(first);
      await cut(first);
      await expectState(first, "both");
      await heal(first);
      await expectState(first, "whole");
    });

    test("given a whole cable, when it is healed, then it stays whole", async () => {
      await heal(first);
      await expectState(first, "whole");
    });

    test("given two cables, when one is cut and healed, then the other does not change", async () => {
      await cut(first);
      await expectState(second, "whole");
      await cut(second);
      await heal(first);
      await expectState(first, "whole");
      await expectState(second, "both");
    });

    test("given a cut in one direction, then only that direction is cut", async ({ skip }) => {
      if (!cutter.cutsOneWay) skip("it cannot cut one direction alone");
      for (const direction of ["fromFirstEnd", "fromSecondEnd", "both", "fromFirstEnd"] as const) {
        await cut(first, direction);
        await expectState(first, direction);
      }
      await expectState(second, "whole");
      await heal(first);
      await expectState(first, "whole");
    });

    test("given a circuit that is changed without the driver, when the cable is read, then its actual state is reported", async ({
      skip,
    }) => {
      const change = peer.change ?? skip("this circuit cannot be changed without the driver");
      await change(first, "both");
      await expectState(first, "both");
      await change(first, "whole");
      await expectState(first, "whole");
      await cut(first);
      await change(first, "whole");
      await expectState(first, "whole");
      await cut(first);
      await expectState(first, "both");
    });

    test("given overlapping calls, when all have ended, then each cable has the state of its last call", async () => {
      await Promise.all([cut(first), cut(second), read(first), heal(first), cut(first), heal(second)]);
      await expectState(first, "both");
      await expectState(second, "whole");
    });

    test("given a cut cable, when the device is identified, then it reports its identity, and the cable stays cut", async () => {
      await cut(first);
      const { device, remarks } = await identify();
      expect(device).toMatch(/\S/);
      for (const remark of remarks) expect(remark).toMatch(/\S/);
      await expectState(first, "both");
    });

    test("given a cut that is not renewed, when its lease expires, then the cable heals by itself", async ({
      skip,
    }) => {
      if (!cutter.healsByItself) skip("it does not heal by itself");
      const leaseMs = peer.leaseMsMin ?? skip("its shortest lease is too long for a test");
      await cut(second);
      // `cut` has confirmed the cut. On a busy machine the lease may expire before the test could check it again.
      await cut(first, "both", leaseMs);
      await expectCircuit(first, "whole");
      await expectState(first, "whole");
      await expectState(second, "both");
    });

    for (const kind of ["unplugged", "silent"] as const) {
      test(`given a device that is ${kind}, then every call fails, and the same cutter works again afterwards`, async ({
        skip,
      }) => {
        const trouble = peer.troubles[kind] ?? skip(`this device cannot be ${kind}`);
        await cut(second);
        await enterTrouble(trouble);
        deadlineMs = callMsMax.troubled;
        const calls = [cut(first), read(second), heal(second), identify()];
        await Promise.all(calls.map(expectFailure));
        await leaveTrouble();
        await eventually(() => read(second));
        await expectTruthfulRead(second);
        await expectToWorkAgain();
      });

      test(`given running calls, when the device becomes ${kind}, then they settle, and states are reported correctly`, async ({
        skip,
      }) => {
        const trouble = peer.troubles[kind] ?? skip(`this device cannot be ${kind}`);
        deadlineMs = callMsMax.troubled;
        const calls = [cut(first), cut(second)];
        const ends = Promise.all(calls.map(settled));
        await enterTrouble(trouble);
        for (const end of await ends) if (!end.ok) expect(end.reason).toBeInstanceOf(CutterFailure);
        await leaveTrouble();
        await eventually(() => read(first));
        await expectTruthfulRead(first);
        await expectTruthfulRead(second);
        await expectToWorkAgain();
      });
    }

    test("given a slow device, then everything still works", async ({ skip }) => {
      await enterTrouble(peer.troubles.slow ?? skip("this device cannot be made slow"));
      await cut(first);
      await expectState(first, "both");
      await heal(first);
      await expectState(first, "whole");
    });

    test("given a faulty device, then a cut fails, states are reported correctly, and the same cutter works again afterwards", async ({
      skip,
    }) => {
      await enterTrouble(peer.troubles.wrong ?? skip("this device cannot be made faulty"));
      deadlineMs = callMsMax.troubled;
      await expectFailure(cut(first));
      await expectTruthfulRead(first);
      await expectToWorkAgain();
    });

    test("when the cutter is closed twice during a call, then all of them settle", async () => {
      const last = settled(read(first));
      await Promise.all([cutter.close(), cutter.close()]);
      await last;
    });
  });
}

/** Expects a `CutterFailure` with a message. */
async function expectFailure(call: Promise<unknown>): Promise<void> {
  const end = await settled(call);
  expect(end.ok, "it should have failed").toBe(false);
  if (end.ok) return;
  expect(end.reason).toBeInstanceOf(CutterFailure);
  if (end.reason instanceof CutterFailure) expect(end.reason.message).toMatch(/\w+ \w+/);
}

type Settled<Value> = { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly reason: unknown };

function settled<Value>(promise: Promise<Value>): Promise<Settled<Value>> {
  return promise.then(
    (value) => ({ ok: true, value }),
    (reason: unknown) => ({ ok: false, reason }),
  );
}
