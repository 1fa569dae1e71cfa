import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Cable } from "../../../../hardware/bench.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { type CutterPeer, describeCutter } from "../cutter.suite.ts";
import type { OpenCutter } from "../cutter.ts";
import type { SwitchCutterSettings } from "./switch.ts";
import { cableTo, switchNode } from "./switch-bench.fixture.ts";
import { Helper } from "./switch-helper.fixture.ts";
import { community, KernelSwitch, kernelSwitchParts, user } from "./switch-peer.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();

const cables: [Cable, Cable] = [cableTo("port1", "pi-1", "ports"), cableTo("port2", "pi-2", "ports")];

const settings = {
  name: "ports",
  driver: "switch",
  switch: switchNode,
  protectedPorts: ["port3"],
  address: "10.88.0.1",
} as const;
const byCommunity: SwitchCutterSettings = {
  ...settings,
  protocol: "snmp-v2c",
  user: null,
  passwordFile: "community",
};
const byUser: SwitchCutterSettings = { ...settings, protocol: "snmp-v3", user, passwordFile: "phrases" };

describe.skipIf(lacks(...kernelSwitchParts))("a bridge of the kernel, managed by snmpd", () => {
  for (const cutterSettings of [byCommunity, byUser]) {
    describeCutter(`the driver switch by ${cutterSettings.protocol}`, async () => {
      const kernel = new KernelSwitch(["port1", "port2", "port3"]);
      const helper = new Helper(kernel.controllerNamespace);
      const cutter = await openWhenReady(helper, cutterSettings, kernel.folder);
      kernel.disableCache();
      return { cutter, cables, peer: peerOf(kernel, helper) };
    });
  }

  describe("errors of a switch", () => {
    let kernel: KernelSwitch;
    let helper: Helper;
    let cutter: OpenCutter;

    beforeAll(async () => {
      kernel = new KernelSwitch(["port1", "port2", "port3"]);
      helper = new Helper(kernel.controllerNamespace);
      cutter = await openWhenReady(helper, byUser, kernel.folder);
    });
    afterAll(async () => {
      await helper.end();
      await kernel.dispose();
    });
    const open = (changes: Partial<SwitchCutterSettings>, base = byUser): Promise<OpenCutter> =>
      helper.open({ ...base, ...changes }, kernel.folder, cables);

    test("given a wrong user, pass-phrase or community, when it is opened, then the error says which is wrong", async () => {
      kernel.writeSecret("wrong-first", "not-the-phrase\nprivacy-phrase-too");
      kernel.writeSecret("wrong-second", "authentication-phrase\nnot-the-phrase");
      kernel.writeSecret("wrong-community", "public");
      await expect(open({ user: "nobody" })).rejects.toThrow(/has no SNMP v3 user "nobody"/);
      await expect(open({ passwordFile: "wrong-first" })).rejects.toThrow(/first line of .*wrong-first/);
      await expect(open({ passwordFile: "wrong-second" })).rejects.toThrow(
        /pass-phrase for privacy \(the last line\) in .*wrong-second is wrong/,
      );
      await expect(open({ passwordFile: "wrong-community" }, byCommunity)).rejects.toThrow(
        /community in .*wrong-community is wrong/,
      );
    });

    test("given a password file that other users may read, then it is rejected, and the error says what to do", async () => {
      const file = kernel.writeSecret("open-to-all", community, 0o644);
      await expect(open({ passwordFile: "open-to-all" }, byCommunity)).rejects.toThrow(`chmod 600 ${file}`);
      await expect(open({ passwordFile: "not-there" }, byCommunity)).rejects.toThrow(/not-there cannot be read/);
    });

    test("given the port that carries the management, or a protected one, then neither is ever closed", async () => {
      cutter = await open({});
      await expect(cutter.cut(cableTo("uplink", "pi-8", "ports"), "both", 60_000, signal)).rejects.toThrow(
        /managed over its port uplink/,
      );
      await expect(cutter.cut(cableTo("port3", "pi-3", "ports"), "both", 60_000, signal)).rejects.toThrow(
        /protectedPorts/,
      );
      expect(kernel.hasCarrier("port3")).toBe(true);
      expect((await cutter.identify(signal)).remarks.join(" ")).toMatch(/has its address on uplink/);
    });

    test("given a renumbered port, when its cable is cut, then the port with the same label is closed", async () => {
      cutter = await open({});
      await cutter.cut(cables[0], "both", 60_000, signal);
      await cutter.heal(cables[0], signal);
      kernel.replacePort("port1");
      await expect.poll(() => cutter.read(cables[0], signal)).toBe("whole");
      await cutter.cut(cables[0], "both", 60_000, signal);
      await expect.poll(() => kernel.hasCarrier("port1")).toBe(false);
      expect(kernel.hasCarrier("port2")).toBe(true);
      await cutter.heal(cables[0], signal);
    });

    test("given a renamed port, then the error lists all ports, and the port is found again under its old name", async () => {
      cutter = await open({});
      kernel.replacePort("port2", "elsewhere");
      await expect
        .poll(() => cutter.read(cables[1], signal).catch((error: Error) => error.message))
        .toMatch(/no port port2\. Its ports: .*elsewhere/);
      expect((await cutter.identify(signal)).remarks[0]).toMatch(/no port port2 for the cable pi-2/);
      kernel.replacePort("elsewhere", "port2");
      await expect.poll(() => cutter.read(cables[1], signal).catch(() => "unknown")).toBe("whole");
    });

    test("given twenty cuts and heals, then most take less than a second", async () => {
      cutter = await open({});
      const callMs: number[] = [];
      const carrierMs: number[] = [];
      for (let round = 0; round < 20; round++) {
        const started = performance.now();
        const done = cutter.cut(cables[0], "both", 60_000, signal);
        const carrierLost = vi.waitUntil(() => !kernel.hasCarrier("port1"), { timeout: 60_000, interval: 1 });
        await Promise.all([done, carrierLost.then(() => carrierMs.push(performance.now() - started))]);
        callMs.push(helper.lastTookMs);
        await cutter.heal(cables[0], signal);
        callMs.push(helper.lastTookMs);
        await expect.poll(() => kernel.hasCarrier("port1")).toBe(true);
      }
      console.info(
        `SNMP v3 calls, with discovery, look-up and confirmation: ${quartiles(callMs)}; carrier lost: ${quartiles(carrierMs)}`,
      );
      expect(quantile(callMs, 0.5)).toBeLessThan(1_000);
    });
  });
});

function peerOf(kernel: KernelSwitch, helper: Helper): CutterPeer {
  const portOf = (cable: Cable): string => cable.ends[1].port;
  return {
    look: (cable) => (kernel.hasCarrier(portOf(cable)) ? "whole" : "both"),
    change: (cable, state) => kernel.setPort(portOf(cable), state === "whole"),
    troubles: {
      unplugged: { begin: () => kernel.killDaemon(), end: () => kernel.startDaemon() },
      silent: { begin: () => kernel.freeze(), end: () => kernel.thaw() },
      slow: { begin: () => kernel.startStalling(), end: () => kernel.stopStalling() },
      wrong: {
        begin: async () => {
          await kernel.killDaemon();
          kernel.startDaemon(true);
        },
        end: async () => {
          await kernel.killDaemon();
          kernel.startDaemon();
        },
      },
    },
    leaseMsMin: null,
    dispose: async () => {
      await helper.end();
      await kernel.dispose();
    },
  };
}

/** Retries until snmpd has started. */
async function openWhenReady(helper: Helper, cutter: SwitchCutterSettings, folder: string): Promise<OpenCutter> {
  const deadline = performance.now() + 20_000;
  for (;;) {
    try {
      return await helper.open(cutter, folder, cables);
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
  }
}

function quartiles(timesMs: readonly number[]): string {
  const [p50, p90, most] = [0.5, 0.9, 1].map((share) => quantile(timesMs, share).toFixed(1));
  return `median ${p50} ms, 90% within ${p90} ms, at most ${most} ms`;
}

function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? Number.NaN;
}
