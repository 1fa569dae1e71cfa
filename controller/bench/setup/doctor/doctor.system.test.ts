import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { freePort } from "../../../../device/mqtt/free-port.fixture.ts";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { builtCommand } from "../../../base/command.fixture.ts";
import { takeDevices } from "../../cutters/leases/ledger-devices.ts";
import { KernelSwitch, kernelSwitchParts } from "../../cutters/switch/switch-peer.fixture.ts";
import { probeBroker } from "./broker-probe.ts";
import { judgeBroker } from "./brokers.ts";
import type { Finding } from "./finding.ts";

describe.skipIf(lacks(...kernelSwitchParts))("a rack in the kernel", () => {
  let peer: KernelSwitch;
  let file = "";
  /** The findings for a rack without faults. */
  let found: Awaited<ReturnType<typeof doctor>>;
  const ledgerFolder = (): string => join(peer.folder, "state", "adrift", "cuts");

  beforeAll(async () => {
    peer = new KernelSwitch(["p1", "p2", "p3"]);
    file = join(peer.folder, "rack.yaml");
    writeFileSync(file, rackYaml(peer.address));
    // The switch's SNMP agent may still be starting.
    for (let attempt = 0; attempt < 5; attempt += 1) {
      found = await doctor();
      if (found.of("cutters", "ports")?.condition === "ok") break;
    }
    peer.disableCache();
  });
  afterAll(() => peer?.dispose());

  it("given open ports, then the switch is ok, and a missing broker and a missing device are wrong", () => {
    expect(found.of("cutters", "ports")).toMatchObject({
      what: expect.stringContaining("kernel-switch at 10.88.0.1"),
    });
    expect(found.of("brokers", "broker (mqtt://10.88.0.1:1883)")).toMatchObject({ condition: "wrong" });
    expect(found.of("cutters", "relays")).toMatchObject({
      condition: "wrong",
      what: expect.stringContaining("/dev/adrift-none"),
    });
    expect(found.status).toBe(1);
  });

  it("given a fast port with relays in its cable, then that is wrong, and the spanning tree is unchecked", () => {
    expect(found.of("switches", "switch, port p3")).toMatchObject({
      condition: "wrong",
      what: expect.stringContaining("10000 Mb/s"),
    });
    expect(found.of("switches", "switch")).toMatchObject({
      condition: "unchecked",
      what: expect.stringContaining("BRIDGE-MIB"),
    });
  });

  it("given a port that is disabled, then its cable is reported as cut, and stays cut", async () => {
    peer.setPort("p2", false);
    try {
      await expect.poll(() => peer.hasCarrier("p2")).toBe(false);
      expect((await doctor()).of("cutters", "ports, cable pi-2")).toMatchObject({ condition: "wrong" });
      expect(peer.hasCarrier("p2")).toBe(false);
    } finally {
      peer.setPort("p2", true);
    }
  });

  it("given another run that uses the switch, then it is unchecked", async () => {
    const held = await takeDevices(ledgerFolder(), ["the switch at 10.88.0.1"], 0);
    try {
      expect((await doctor()).of("cutters", "ports")).toMatchObject({
        condition: "unchecked",
        what: expect.stringContaining(`in use by another run of Adrift (process ${process.pid})`),
      });
    } finally {
      await held.release();
    }
  });

  async function doctor() {
    const program = await builtCommand();
    const command = [
      "netns",
      "exec",
      peer.controllerNamespace,
      process.execPath,
      program,
      "doctor",
      "--bench",
      file,
      "--json",
    ];
    const env = { ...process.env, XDG_STATE_HOME: join(peer.folder, "state") };
    const { status, out } = await new Promise<{ readonly status: number | null; readonly out: string }>((resolve) => {
      const child = execFile("ip", command, { env }, (_error, text) => resolve({ status: child.exitCode, out: text }));
    });
    const { groups }: { groups: { name: string; findings: Finding[] }[] } = JSON.parse(out);
    return {
      status,
      of: (group: string, where: string) =>
        groups.find(({ name }) => name === group)?.findings.find((finding) => finding.where === where),
    };
  }
});

describe.skipIf(lacks("mosquitto"))("Mosquitto", () => {
  const folder = useTemporaryFolder();
  const children: ChildProcess[] = [];
  afterEach(async () => {
    for (const child of children.splice(0)) {
      const ended = once(child, "exit");
      child.kill("SIGKILL");
      await ended;
    }
  });

  it.each([
    { setting: "true", conditions: ["ok"] },
    { setting: "false", conditions: ["warning"] },
  ])("given set_tcp_nodelay $setting, then that is detected", async ({ setting, conditions }) => {
    const url = `mqtt://127.0.0.1:${await start(setting)}`;
    const result = await probeBroker({ url, cluster: "table", keys: null });
    // A long heartbeat interval, so that the load of this machine does not matter.
    const findings = judgeBroker("broker", result, { heartbeatMs: 1_000, electionMinMs: 2_000, electionMaxMs: 4_000 });
    expect(findings.map(({ condition }) => condition)).toEqual(conditions);
  });

  async function start(noDelay: string): Promise<number> {
    const port = await freePort();
    const file = join(folder, `${noDelay}.conf`);
    writeFileSync(file, `listener ${port} 127.0.0.1\nallow_anonymous true\nset_tcp_nodelay ${noDelay}\n`);
    children.push(spawn("mosquitto", ["-c", file], { stdio: "ignore" }));
    const probe = { url: `mqtt://127.0.0.1:${port}`, cluster: "table", keys: null };
    for (let attempt = 0; attempt < 20 && (await probeBroker(probe)).kind === "unreachable"; attempt += 1)
      await pause(50);
    return port;
  }
});

function rackYaml(address: string): string {
  return `
name: rack
boards: [pi-1, pi-2, pi-3]
brokers: [{ name: broker, board: pi-1, address: ${address} }]
switches: [{ name: switch, ports: [p1, p2, p3] }]
cutters:
  - { name: ports, driver: switch, switch: switch, protocol: snmp-v3, address: ${address}, user: adrift, passwordFile: phrases }
  - { name: relays, driver: relay, serialPort: /dev/adrift-none, firmware: adrift }
cables:
  - { name: pi-1, ends: [pi-1, "switch:p1"], cutter: ports }
  - { name: pi-2, ends: [pi-2, "switch:p2"], cutter: ports }
  - { name: pi-3, ends: [pi-3, "switch:p3"], cutter: "relays:1" }
`;
}
