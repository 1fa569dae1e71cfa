import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../../test/folders.fixture.ts";
import { CutterFailure } from "./cutter.ts";
import type { CommandHost, CommandResult } from "./cutter-context.ts";
import { openUsbHub } from "./hosts/power-usb-hub.ts";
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
    const hub = await openUsbHub(source, uhubctl.context, signal);
    await hub.turn("2", "off", signal);
    expect([await hub.isOn("1", signal), await hub.isOn("2", signal)]).toEqual([true, false]);
    await hub.turn("2", "on", signal);
    expect(await hub.isOn("2", signal)).toBe(true);
    expect((await hub.identify(signal)).device).toContain("2109:3431 USB2.0 Hub");
  });

  test("given a hub that accepts a command but keeps the port powered, then switching it off fails", async () => {
    const uhubctl = new FakeUhubctl();
    const hub = await openUsbHub(source, uhubctl.context, signal);
    uhubctl.stuck = true;
    await expect(hub.turn("2", "off", signal)).rejects.toThrow(/did not switch its port 2 off/);
  });

  test("given a missing port, hub or program, or no permission for USB, then the error says what to do", async () => {
    const uhubctl = new FakeUhubctl();
    const hub = await openUsbHub(source, uhubctl.context, signal);
    await expect(hub.turn("7", "off", signal)).rejects.toThrow(/no switchable port 7. It has: 1, 2/);
    await expect(hub.turn("all", "off", signal)).rejects.toThrow(/"all" is not a port/);
    uhubctl.failure = "No compatible devices detected at location 1-1!\nRun with -h to get usage info.\n";
    await expect(hub.isOn("1", signal)).rejects.toThrow(/no hub with switchable ports at 1-1 \(No compatible devices/);
    uhubctl.failure = "There were permission problems while accessing USB.\n";
    await expect(hub.isOn("1", signal)).rejects.toThrow(/no permission to use USB/);
    uhubctl.failure = new CutterFailure('"uhubctl" cannot be started (spawn uhubctl ENOENT). Is it installed?');
    await expect(openUsbHub(source, uhubctl.context, signal)).rejects.toThrow(/Is it installed/);
  });
});

const source = { name: "usb", driver: "usb-hub", location: "1-1" } as const;

/** Simulates uhubctl 2.5 with a USB 3 hub that has two ports. */
class FakeUhubctl {
  readonly #on = new Set(["1", "2"]);
  stuck = false;
  failure: string | CutterFailure | null = null;

  get context() {
    const host: CommandHost = {
      name: "here",
      place: { kind: "here" },
      run: (command) => this.#run(command),
      hold: () => {
        throw new Error("uhubctl holds nothing.");
      },
    };
    return { ...contextFor(folder, []), hostOf: () => host };
  }

  async #run([, , , ...options]: readonly string[]): Promise<CommandResult> {
    if (this.failure instanceof CutterFailure) throw this.failure;
    if (this.failure !== null) return { status: 1, out: "", err: this.failure };
    const [, port = "", , action] = options;
    const ports = port === "" ? ["1", "2"] : [port].filter((each) => ["1", "2"].includes(each));
    let out = this.#list("Current", ports);
    if (action !== undefined) {
      if (action === "off" && !this.stuck) this.#on.delete(port);
      if (action === "on") this.#on.add(port);
      out += `Sent power ${action} request\n${this.#list("New", ports)}`;
    }
    return await Promise.resolve({ status: 0, out, err: "" });
  }

  #list(when: string, ports: readonly string[]): string {
    const two = ports.map(
      (port) => `  Port ${port}: ${this.#on.has(port) ? "0100 power" : "0000 off [0403:6015 Acme USB power meter]"}\n`,
    );
    const three = ports.map(
      (port) => `  Port ${port}: ${this.#on.has(port) ? "02a0 power 5gbps Rx.Detect" : "0080 off"}\n`,
    );
    return (
      `${when} status for hub 1-1 [2109:3431 USB2.0 Hub, USB 2.10, 2 ports, ppps]\n${two.join("")}` +
      `${when} status for hub 2-1 [2109:0813 USB3.0 Hub, USB 3.20, 2 ports, ppps]\n${three.join("")}`
    );
  }
}
