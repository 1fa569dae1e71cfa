import { createHash } from "node:crypto";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Cable } from "../../../../hardware/bench.ts";
import { describeCutter } from "../cutter.suite.ts";
import type { OpenCutter } from "../cutter.ts";
import { openPoe } from "./power-poe.ts";
import { FakeRouter, fingerprint } from "./routeros.fixture.ts";
import { openSwitchCutter } from "./switch.ts";
import { cableTo, contextFor, switchNode } from "./switch-bench.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();

const cables: [Cable, Cable] = [cableTo("ether2", "pi-1", "ports"), cableTo("ether3", "pi-2", "ports")];

describeCutter("the driver switch by the REST interface of RouterOS", async () => {
  const router = await FakeRouter.start();
  return {
    cutter: await open(router),
    cables,
    peer: {
      look: (cable) => (router.isEnabled(cable.ends[1].port) ? "whole" : "both"),
      change: (cable, state) => router.set(cable.ends[1].port, { disabled: String(state !== "whole") }),
      troubles: {
        unplugged: { begin: () => router.stop(), end: () => router.listen() },
        silent: { begin: () => router.behave("silent"), end: () => router.behave("well") },
        slow: { begin: () => router.behave("slow"), end: () => router.behave("well") },
        wrong: { begin: () => router.behave("lying"), end: () => router.behave("well") },
      },
      leaseMsMin: null,
      dispose: () => router.dispose(),
    },
  };
});

describe("a MikroTik switch", () => {
  let router: FakeRouter;
  beforeEach(async () => {
    router = await FakeRouter.start();
  });
  afterEach(() => router.dispose());

  test("given a self-signed certificate and no fingerprint, then opening fails, and no password is sent", async () => {
    await expect(open(router, router.password)).rejects.toThrow(/certificate that is not trusted.*second line/);
    expect(router.requests).toBe(0);
  });

  test("given another certificate than the expected one, then opening fails, and no password is sent", async () => {
    const other = createHash("sha256").update("another").digest("hex");
    await expect(open(router, `${router.password}\n${other}`)).rejects.toThrow(
      new RegExp(`has another certificate .*: ${fingerprint}`),
    );
    expect(router.requests).toBe(0);
    await expect(open(router, `${router.password}\nnonsense`)).rejects.toThrow(/not a SHA-256 fingerprint/);
  });

  test("given a wrong password, then opening fails with that reason", async () => {
    await expect(open(router, `wrong\n${fingerprint}`)).rejects.toThrow(/rejects the user or the password/);
  });

  test("given a response that is not JSON, then opening fails with that reason", async () => {
    router.behave("nonsense");
    await expect(open(router)).rejects.toThrow(/not JSON/);
  });

  test("given the port used for management, or a port that does not exist, then a cut fails", async () => {
    const cutter = await open(router);
    await expect(cutter.cut(cableTo("ether1", "pi-9", "ports"), "both", 60_000, signal)).rejects.toThrow(
      /managed over its port ether1/,
    );
    await expect(cutter.cut(cableTo("ether9", "pi-9", "ports"), "both", 60_000, signal)).rejects.toThrow(
      /no port ether9. Its ports: ether1, ether2/,
    );
    expect(router.isEnabled("ether1")).toBe(true);
    await cutter.close();
  });

  test("given watched links and cuts, then one connection carries them, and one request reads all links", async () => {
    const cutter = await open(router);
    const links = () => Promise.all(cables.map((cable) => cutter.hasLink?.(cable, signal)));
    await Promise.all([links(), cutter.cut(cables[0], "both", 60_000, signal)]);
    const before = router.requests;
    expect(await links()).toEqual([false, true]);
    expect([router.requests - before, router.connections]).toEqual([1, 1]);
  });

  test("given an idle connection that the switch closes, then the next request succeeds", async () => {
    const cutter = await open(router);
    router.dropConnections();
    expect(await cutter.read(cables[0], signal)).toBe("whole");
  });

  test.each([
    ["rest-api", /lacks the policy rest-api/],
    ["api", /no api access .*policy=read,write,api,rest-api/],
    ["read", /no read access/],
    ["write", /no write access/],
  ])("given a group without the policy %s, then the error names it", async (policy, message) => {
    router.policies = router.policies.filter((each) => each !== policy);
    await expect(open(router).then((cutter) => cutter.identify(signal))).rejects.toThrow(message);
  });

  test("given a model without PoE, then it cuts cables, but is no power source", async () => {
    router.hasPoe = false;
    await (await open(router)).cut(cables[0], "both", 60_000, signal);
    expect(router.isEnabled("ether2")).toBe(false);
    await expect(openSource(router)).rejects.toThrow(/no power over Ethernet/);
  });

  test("given outlets by name or number, when they are switched, then only their power changes", async () => {
    const poe = await openSource(router);
    await poe.turn("ether2", "off", signal);
    expect(router.ports.map((port) => port["poe-out"])).toEqual(["auto-on", "off", "auto-on"]);
    expect([await poe.isOn("2", signal), router.isEnabled("ether2")]).toEqual([false, true]);
    await poe.turn("2", "on", signal);
    expect(await poe.isOn("ether2", signal)).toBe(true);
    await expect(poe.isOn("9", signal)).rejects.toThrow(/no outlet 9. It has: ether1, ether2, ether3/);
  });

  test("given an outlet that is forced on or has no load, then it is not switched off", async () => {
    router.set("ether2", { "poe-out": "forced-on" });
    router.set("ether3", { load: "waiting-for-load" });
    const poe = await openSource(router);
    await expect(poe.turn("2", "off", signal)).rejects.toThrow(/poe-out=forced-on at ether2/);
    await expect(poe.turn("3", "off", signal)).rejects.toThrow(/delivers no power at its outlet 3/);
  });

  test("given a board that loses its power during a cut, then that is reported", async () => {
    const cutter = await open(router);
    await cutter.cut(cables[0], "both", 60_000, signal);
    expect(await cutter.lostPower?.(cables[0], signal)).toBeNull();
    router.set("ether2", { load: "disabled" });
    expect(await cutter.lostPower?.(cables[0], signal)).toMatch(/cut of pi-1 was a crash/);
  });
});

function open(router: FakeRouter, secret?: string): Promise<OpenCutter> {
  const settings = { name: "ports", driver: "switch", switch: switchNode, protectedPorts: [] } as const;
  return openSwitchCutter({ ...settings, ...router.management(secret) }, contextFor(router.folder, cables), signal);
}

function openSource(router: FakeRouter) {
  return openPoe({ name: "poe", driver: "poe", ...router.management() }, contextFor(router.folder, cables), signal);
}
