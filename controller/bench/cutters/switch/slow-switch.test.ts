import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { fastForward, usePatientClock } from "../../../../device/mqtt/patient-clock.fixture.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { callDevice, deviceMsMax } from "../deadline.ts";
import { openCutter, openPowerSource } from "../open-cutter.ts";
import { type AgentTable, TestAgent } from "./snmp-agent.fixture.ts";
import { cableTo, contextFor, switchNode } from "./switch-bench.fixture.ts";

usePatientClock();

const folder = useTemporaryFolder();
writeFileSync(join(folder, "community"), "slow\n", { mode: 0o600 });
afterEach(() => void vi.unstubAllEnvs());

const cable = cableTo("gi1", "pi-1", "ports");
const integer = (number: number) => ({ number, type: "integer" }) as const;
const tables: readonly AgentTable[] = [
  {
    name: "ports",
    entryOid: "1.3.6.1.2.1.2.2.1",
    indexLength: 1,
    columns: [{ number: 2, type: "text" }, integer(7), integer(8)],
    rows: [[1, "gi1", 1, 1]],
  },
  {
    name: "outlets",
    entryOid: "1.3.6.1.2.1.105.1.1.1",
    indexLength: 2,
    columns: [integer(3)],
    rows: [1, 2, 3, 4, 5].map((port) => [1, port, 1]),
  },
];

function call<Value>(act: (signal: AbortSignal) => Promise<Value>): Promise<Value> {
  return fastForward(callDevice("the switch", deviceMsMax.cutter, act));
}

describe.each(["port", "outlet"] as const)("a switch's %s", (kind) => {
  /** A switch that needs `changeMs` for each change. `isInOrder`: reads wait for changes. It never gets the first `lost` changes. */
  async function open(changeMs: number, { isInOrder = true, lost = 0 } = {}) {
    const agent = await TestAgent.start("slow", tables);
    let changes = 0;
    let queue: Promise<unknown> = Promise.resolve();
    // The agent needs a few turns of the event loop for a change.
    const idle = () => fastForward(queue.then(() => new Promise((resolve) => setTimeout(resolve, 100))));
    onTestFinished(() => idle().then(() => agent.close()));
    agent.intercept((isChange, carryOut) => {
      if (isChange && ++changes <= lost) return;
      if (isChange) queue = queue.then(() => new Promise((resolve) => setTimeout(resolve, changeMs)));
      if (isChange || isInOrder) queue = queue.then(carryOut);
      else carryOut();
    });
    const login = {
      name: "ports",
      protocol: "snmp-v2c",
      user: null,
      address: agent.address,
      passwordFile: "community",
    } as const;
    const context = contextFor(folder, [cable]);
    const boards = parseBench("name: rack\nboards: 5", "rack.yaml").boards.map((board, at) => ({
      ...board,
      power: { name: "ports", channel: `${at + 1}` },
    }));
    const cutter = await openCutter({ ...login, driver: "switch", switch: switchNode, protectedPorts: [] }, context);
    const poe = await openPowerSource({ ...login, driver: "poe" }, { ...context, bench: { ...context.bench, boards } });
    const isPort = kind === "port";
    return {
      changes: () => changes,
      idle,
      identify: () => call((signal) => (isPort ? cutter : poe).identify(signal)),
      cut: () => call((signal) => (isPort ? cutter.cut(cable, "both", 0, signal) : poe.turn("1", "off", signal))),
      heal: () => call((signal) => (isPort ? cutter.heal(cable, signal) : poe.turn("1", "on", signal))),
      isCut: () => (isPort ? agent.read("ports", 7, [1]) : agent.read("outlets", 3, [1, 1])) === 2,
    };
  }

  test.each([
    [2_500, true],
    [2_500, false],
    [7_000, true],
  ])("given changes that take %i ms (in order: %s), then each works and is sent once", async (changeMs, isInOrder) => {
    const device = await open(changeMs, { isInOrder });
    await device.identify();
    await device.cut();
    expect(device.isCut()).toBe(true);
    await device.heal();
    expect([device.isCut(), device.changes()]).toEqual([false, 3]);
  });

  test("given a change that is lost, then it is repeated", async () => {
    const device = await open(0, { lost: 1 });
    await device.cut();
    expect([device.isCut(), device.changes()]).toEqual([true, 2]);
  });

  test("given changes that take 12 s, then the message names the setting with which they work", async () => {
    const device = await open(12_000);
    await expect(device.identify()).rejects.toThrow(/It is slow.*ADRIFT_PATIENCE=3/);
    vi.stubEnv("ADRIFT_PATIENCE", "3");
    await device.cut();
    expect(device.isCut()).toBe(true);
  });

  test("given a cut that takes effect after its timeout, then the heal undoes it", async () => {
    const device = await open(12_000, { isInOrder: false });
    await expect(device.cut()).rejects.toThrow("slow");
    await device.heal().catch(() => undefined);
    await device.idle();
    expect(device.isCut()).toBe(false);
  });
});
