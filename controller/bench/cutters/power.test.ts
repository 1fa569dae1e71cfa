import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { CutterFailure } from "./cutter.ts";
import { openUsbHub } from "./hosts/power-usb-hub.ts";
import { FakeUhubctl } from "./hosts/uhubctl.fixture.ts";
import { openPoe } from "./switch/power-poe.ts";
import { TestAgent } from "./switch/snmp-agent.fixture.ts";
import { contextFor } from "./switch/switch-bench.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();

const folder = useTemporaryFolder();

describe("power over Ethernet (RFC 3621)", () => {
  const agents: TestAgent[] = [];
  afterEach(() => {
    for (const agent of agents.splice(0)) agent.close();
  });

  async function openWithOutlets(outlets: readonly (readonly [number, number])[]) {
    writeFileSync(join(folder, "community"), "power\n", { mode: 0o600 });
    const agent = await TestAgent.start("power", [
      {
        name: "pethPsePortTable",
        entryOid: "1.3.6.1.2.1.105.1.1.1",
        indexLength: 2,
        columns: [{ number: 3, type: "integer" }],
        rows: outlets.map(([group, port]) => [group, port, 1]),
      },
    ]);
    agents.push(agent);
    const settings = { name: "poe", driver: "poe", protocol: "snmp-v2c", user: null } as const;
    const source = openPoe(
      { ...settings, address: agent.address, passwordFile: "community" },
      contextFor(folder, []),
      signal,
    );
    return { agent, source };
  }

  test("given two outlets, when one is switched off and on, then the switch confirms it, and the other stays on", async () => {
    const { agent, source } = await openWithOutlets([
      [1, 3],
      [2, 3],
    ]);
    const poe = await source;
    await poe.turn("3", "off", signal);
    expect(agent.read("pethPsePortTable", 3, [1, 3])).toBe(2);
    expect([await poe.isOn("3", signal), await poe.isOn("2.3", signal)]).toEqual([false, true]);
    await poe.turn("2.3", "off", signal);
    await poe.turn("1.3", "on", signal);
    expect([await poe.isOn("3", signal), await poe.isOn("2.3", signal)]).toEqual([true, false]);
  });

  test("given an unknown outlet, then the error lists the existing ones", async () => {
    const poe = await (await openWithOutlets([[1, 3]])).source;
    await expect(poe.turn("4", "off", signal)).rejects.toThrow(/no outlet 1\.4 \(group\.port\)\. It has: 1\.3/);
    await expect(poe.turn("three", "off", signal)).rejects.toBeInstanceOf(CutterFailure);
  });

  test("given a switch without powered ports, when it is opened, then that fails with the reason", async () => {
    await expect((await openWithOutlets([])).source).rejects.toThrow(/no power over Ethernet/);
  });
});

describe("a USB hub, controlled by uhubctl", () => {
  test("given a USB 3 hub, when a port is switched off and on, then its USB 2 and USB 3 halves are both read", async () => {
    const uhubctl = new FakeUhubctl();
    const hub = await openUsbHub(source, { hostOf: () => uhubctl.host }, signal);
    await hub.turn("2", "off", signal);
    expect([await hub.isOn("1", signal), await hub.isOn("2", signal)]).toEqual([true, false]);
    await hub.turn("2", "on", signal);
    expect(await hub.isOn("2", signal)).toBe(true);
    expect((await hub.identify(signal)).device).toContain("2109:3431 USB2.0 Hub");
  });

  test("given a hub that accepts a command but keeps the port powered, then switching it off fails", async () => {
    const uhubctl = new FakeUhubctl();
    const hub = await openUsbHub(source, { hostOf: () => uhubctl.host }, signal);
    uhubctl.trouble = "stuck";
    await expect(hub.turn("2", "off", signal)).rejects.toThrow(/did not switch its port 2 off/);
  });

  test("given a missing port, hub or program, or no permission for USB, then the error says what to do", async () => {
    const uhubctl = new FakeUhubctl();
    const hub = await openUsbHub(source, { hostOf: () => uhubctl.host }, signal);
    await expect(hub.turn("7", "off", signal)).rejects.toThrow(/no switchable port 7. It has: 1, 2/);
    await expect(hub.turn("all", "off", signal)).rejects.toThrow(/"all" is not a port/);
    uhubctl.trouble = "unplugged";
    await expect(hub.isOn("1", signal)).rejects.toThrow(/no hub with switchable ports at 1-1 \(No compatible devices/);
    uhubctl.trouble = "forbidden";
    await expect(hub.isOn("1", signal)).rejects.toThrow(/no permission to use USB/);
    const missing = new CutterFailure('"uhubctl" cannot be started (spawn uhubctl ENOENT). Is it installed?');
    vi.spyOn(uhubctl.host, "run").mockRejectedValue(missing);
    await expect(openUsbHub(source, { hostOf: () => uhubctl.host }, signal)).rejects.toThrow(/Is it installed/);
  });
});

const source = { name: "usb", driver: "usb-hub", location: "1-1" } as const;
