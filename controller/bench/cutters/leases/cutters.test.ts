import { readdirSync } from "node:fs";
import { beforeEach, expect, test, vi } from "vitest";
import { type Cable, parseBench } from "../../../../hardware/bench.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { type CircuitState, CutterFailure, type OpenCutter } from "../cutter.ts";
import { absentPerson } from "../person.ts";
import { openCutters } from "./cutters.ts";
import { findAbandoned, Ledger } from "./ledger.ts";
import { takeDevices } from "./ledger-devices.ts";
import { healEntry } from "./ledger-heal.ts";
import { healLeftovers } from "./leftovers.ts";

const bench = parseBench("name: table\nboards: 2\n", "table.yaml");

let folder = "";
let logged: string[] = [];
beforeEach(() => {
  folder = temporaryFolder();
  logged = [];
});

test("given a cable that was left cut, when the cutters are opened, then it is healed and logged", async () => {
  const device = new Device({ "pi-1": "both" });
  const cutters = await open(device);
  expect(device.states.get("pi-1")).toBe("whole");
  expect(logged).toEqual([expect.stringContaining("Healed the cable pi-1")]);
  await cutters.close();
});

test("given a device that cannot be read, when the cutters are opened, then its cables are healed nevertheless", async () => {
  const device = new Device({ "pi-1": "both" });
  device.canRead = false;
  const cutters = await open(device);
  expect(device.states.get("pi-1")).toBe("whole");
  await cutters.close();
});

test("given a cable cut in one direction, when the other is cut too, then both are cut, and close heals them", async () => {
  const device = new Device({});
  const cutters = await open(device);
  await cutters.cut("pi-1", "fromFirstEnd");
  expect(device.states.get("pi-1")).toBe("fromFirstEnd");
  await cutters.cut("pi-1", "fromSecondEnd");
  expect(device.states.get("pi-1")).toBe("both");
  expect(await cutters.close()).toEqual({ leftovers: [] });
  expect(device.states.get("pi-1")).toBe("whole");
  expect(device.isClosed).toBe(true);
});

test("given cuts that end with the bench, then the ledger stays empty", async () => {
  const cutters = await open(new Device({}));
  await cutters.cut("pi-1", "both");
  expect(readdirSync(folder)).toEqual([]);
  await cutters.close();
});

test("given a cut that needs a locked device and another one, when it is healed, then only the other one is locked", async () => {
  const ledger = await Ledger.open(folder);
  const owner = { pid: 2 ** 30, start: null };
  const what = { kind: "cable", cable: "pi-1", direction: "both" } as const;
  await ledger.add({ owner, leaseMs: 1, what, devices: ["one", "other"], bench, folder: "/", hosts: {} });
  const [record] = await findAbandoned(await ledger.list());
  if (record === undefined) throw new Error("There is an entry.");
  const lock = await takeDevices(folder, ["one"], 0);
  // Both locks are taken, so that the heal fails at the device itself, which is a virtual one.
  await expect(healEntry(folder, record, { locked: ["one"] })).rejects.toThrow("cuts only virtual cables");
  await lock.release();
});

test("given a cable that a person left out, when the person declines to plug it in, then the person is asked once", async () => {
  const ledger = await Ledger.open(folder);
  const byHand = parseBench("name: table\nboards: 2\ncutter: hand\n", "table.yaml");
  const what = { kind: "cable", cable: "pi-1", direction: "both" } as const;
  const owner = { pid: 2 ** 30, start: null };
  await ledger.add({ owner, leaseMs: 1, what, devices: ["by hand"], bench: byHand, folder: "/", hosts: {} });
  const ask = vi.fn(() => Promise.resolve("declined" as const));
  expect(await healLeftovers(folder, () => undefined, { ask })).toHaveLength(1);
  expect(ask).toHaveBeenCalledOnce();
});

test("given an unknown cable, a board without power source, or closed cutters, then each call fails with the reason", async () => {
  const cutters = await open(new Device({}));
  await expect(cutters.cut("pi-9", "both")).rejects.toThrow(/pi-9/);
  await expect(cutters.switchOff("pi-1")).rejects.toThrow("pi-1 has no power source");
  await expect(cutters.withhold("pi-1", "pi-2")).rejects.toThrow("Only Adrift's own brokers");
  await cutters.close();
  await expect(cutters.cut("pi-1", "both")).rejects.toBeInstanceOf(CutterFailure);
});

/** A cutter for all cables, without hardware. */
class Device implements OpenCutter {
  readonly name = "virtual";
  readonly healsByItself = false;
  readonly cutsOneWay = true;
  readonly states: Map<string, CircuitState>;
  canRead = true;
  isClosed = false;

  constructor(states: Readonly<Record<string, CircuitState>>) {
    this.states = new Map(Object.entries(states));
  }

  cut({ name }: Cable, direction: CircuitState): Promise<void> {
    this.states.set(name, direction);
    return Promise.resolve();
  }

  heal({ name }: Cable): Promise<void> {
    this.states.set(name, "whole");
    return Promise.resolve();
  }

  read({ name }: Cable): Promise<CircuitState> {
    if (!this.canRead) return Promise.reject(new CutterFailure("It cannot be read."));
    return Promise.resolve(this.states.get(name) ?? "whole");
  }

  identify() {
    return Promise.resolve({ device: "none", remarks: [] });
  }

  close(): Promise<void> {
    this.isClosed = true;
    return Promise.resolve();
  }
}

function open(device: Device) {
  return openCutters({
    bench,
    ledgerFolder: folder,
    log: (sentence) => logged.push(sentence),
    context: {
      bench,
      folder: "/",
      hostOf: () => {
        throw new Error("No host is needed.");
      },
      person: absentPerson,
      circuitSeen: () => null,
      virtual: device,
      openBrokers: null,
    },
  });
}
