import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";
import { retry } from "../deadline.ts";
import { ciphers, hashes, settingsText } from "./snmp-algorithms.ts";
import type { SwitchCutterSettings } from "./switch.ts";
import { cableTo, switchNode } from "./switch-bench.fixture.ts";
import { Helper } from "./switch-helper.fixture.ts";
import { authPhrase, KernelSwitch, kernelSwitchParts, privPhrase } from "./switch-peer.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();

const cable = cableTo("port1", "pi-1", "ports");
const pairs = hashes.flatMap((authentication) => ciphers.map((privacy) => ({ authentication, privacy })));
const namesOfSnmpd = {
  md5: "MD5",
  sha1: "SHA",
  sha224: "SHA-224",
  sha256: "SHA-256",
  sha384: "SHA-384",
  sha512: "SHA-512",
  des: "DES",
  aes: "AES",
  aes256: "AES-256",
  "aes256-cisco": "AES-256-C",
};

describe.skipIf(lacks(...kernelSwitchParts))("the SNMP v3 users of snmpd", () => {
  let kernel: KernelSwitch;
  let helper: Helper;

  function open(user: string, changes: Partial<SwitchCutterSettings> = {}) {
    const settings = { name: "ports", driver: "switch", switch: switchNode, protectedPorts: [] } as const;
    const management = { protocol: "snmp-v3", address: kernel.address, user, passwordFile: "phrases" } as const;
    return helper.open({ ...settings, ...management, ...changes }, kernel.folder, [cable]);
  }

  beforeAll(async () => {
    kernel = new KernelSwitch(["port1"]);
    helper = new Helper(kernel.controllerNamespace);
    await kernel.killDaemon();
    kernel.startDaemon(false, [
      ...pairs.flatMap(({ authentication, privacy }) => [
        `createUser ${authentication}-${privacy} ${namesOfSnmpd[authentication]} ${authPhrase} ${namesOfSnmpd[privacy]} ${privPhrase}`,
        `rwuser ${authentication}-${privacy} priv`,
      ]),
      ...["reader", "blind"].map((user) => `createUser ${user} SHA ${authPhrase} DES ${privPhrase}`),
      "rouser reader priv",
      `createUser plain SHA ${authPhrase}`,
      "rwuser plain auth",
    ]);
    await retry(() => open("adrift"), 120_000);
    kernel.disableCache();
  });
  afterAll(async () => {
    await helper.end();
    await kernel.dispose();
  });

  test.each(pairs)(
    "given $authentication and $privacy, then a cable is cut, with the settings or without",
    async (pair) => {
      const user = `${pair.authentication}-${pair.privacy}`;
      await (await open(user, pair)).cut(cable, "both", 60_000, signal);
      await expect.poll(() => kernel.hasCarrier("port1")).toBe(false);
      await (await open(user)).heal(cable, signal);
      await expect.poll(() => kernel.hasCarrier("port1")).toBe(true);
    },
  );

  test("given no settings, then the algorithms that were found are reported", async () => {
    const { remarks } = await (await open("md5-des")).identify(signal);
    expect(remarks.join(" ")).toContain(settingsText({ authentication: "md5", privacy: "des" }));
  });

  test.each([{ authentication: "sha256" }, { privacy: "aes" }] as const)(
    "given the wrong setting %o, then the error names the right ones",
    async (wrong) => {
      await expect(open("sha1-des", wrong)).rejects.toThrow('Write "authentication: sha1" and "privacy: des" there.');
    },
  );

  test("given a user without privacy, then it works only if the bench's file asks for that", async () => {
    await expect(open("plain")).rejects.toThrow(/"privacy: none"/);
    expect(await (await open("plain", { privacy: "none" })).read(cable, signal)).toBe("whole");
  });

  test("given a user who may not write or not read, then the error says so, and the port stays open", async () => {
    await expect(open("blind")).rejects.toThrow(/gives the user blind no read access/);
    const cutter = await open("reader");
    await expect(cutter.identify(signal)).rejects.toThrow(/gives the user reader no write access/);
    await expect(cutter.cut(cable, "both", 60_000, signal)).rejects.toThrow(/no write access/);
    expect(kernel.hasCarrier("port1")).toBe(true);
  });

  test("given an agent that is paused, then the error does not blame the login", async () => {
    kernel.freeze();
    await expect(open("sha1-des").finally(() => kernel.thaw())).rejects.toThrow(
      /does not answer. It is off or unreachable, or SNMP v3 is disabled there. If it is only slow[^.]*.$/,
    );
  });
});
