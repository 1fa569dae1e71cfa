import { describe, expect, it } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { type CircuitState, CutterFailure, type OpenCutter, type OpenPowerSource } from "../../cutters/cutter.ts";
import { takeDevices } from "../../cutters/leases/ledger-devices.ts";
import { checkCutter, checkPower, type DeviceAccess } from "./cutters.ts";
import { Devices } from "./devices.ts";
import type { Finding } from "./finding.ts";

const bench = parseBench(
  `
boards: 2
cutters: [{ name: relays, driver: relay, serialPort: /dev/ttyACM0, firmware: adrift }]
powerSources: [{ name: hub, driver: usb-hub, location: 1-1 }]
cables:
  - { name: pi-1, ends: [pi-1, "switch:1"], cutter: "relays:1" }
  - { name: pi-2, ends: [pi-2, "switch:2"], cutter: "relays:2" }
`,
  "bench.yaml",
);

describe("a cutter", () => {
  it("given a device that answers with all cables whole, then it is reported with its remarks, and closed", async () => {
    const cutter = new FakeCutter();
    expect(await findingsOf(cutter)).toMatchObject([
      { condition: "ok", what: "relays 1.0; its 2 cables are whole", remarks: ["It heals by itself."] },
    ]);
    expect(cutter.calls).toEqual(["identify", "read pi-1", "read pi-2", "close"]);
  });

  it("given a cable that a run left cut, then the advice is to heal it, and it stays cut", async () => {
    const cutter = new FakeCutter({ "pi-2": "both" });
    expect(await findingsOf(cutter, { isLeftCut: (cable) => Promise.resolve(cable === "pi-2") })).toMatchObject([
      { condition: "wrong", where: "relays, cable pi-2", advice: '"npx adrift heal" heals it.' },
    ]);
  });

  it("given a cable that no run has cut, then the advice is not to heal it", async () => {
    const [finding] = await findingsOf(new FakeCutter({ "pi-1": "both" }));
    expect(finding).toMatchObject({ condition: "wrong", advice: expect.stringContaining("next run") });
  });

  it("given that another run has the device, then it is not opened", async () => {
    const access = {
      take: () => Promise.resolve("The relays are in use."),
      openCutter: () => Promise.reject(new Error("opened")),
    };
    expect(await findingsOf(new FakeCutter(), access)).toMatchObject([
      { condition: "unchecked", what: "The relays are in use." },
    ]);
  });

  it("given a device that is missing, then the driver's message is reported", async () => {
    const openCutter = () => Promise.reject(new CutterFailure("There is no serial port /dev/ttyACM0: plug it in."));
    expect(await findingsOf(new FakeCutter(), { openCutter })).toMatchObject([
      { condition: "wrong", what: "There is no serial port /dev/ttyACM0: plug it in." },
    ]);
  });
});

describe("a power source", () => {
  it("given a board whose outlet is off, then the board is named", async () => {
    const source: OpenPowerSource = {
      name: "hub",
      turn: () => Promise.reject(new Error("A doctor switches nothing.")),
      isOn: (channel) => Promise.resolve(channel === "1"),
      identify: () => Promise.resolve({ device: "a hub", remarks: [] }),
    };
    const [settings] = bench.powerSources;
    if (settings === undefined) throw new Error("The bench has a hub.");
    const outlets = ["1", "2"].map((channel) => ({ board: `pi-${channel}`, channel }));
    const findings = await checkPower(
      settings,
      outlets,
      accessTo(new FakeCutter(), { openSource: () => Promise.resolve(source) }),
    );
    expect(findings).toMatchObject([{ condition: "wrong", where: "pi-2", what: expect.stringContaining("no power") }]);
  });
});

describe("devices", () => {
  it("given a device that is in use, then that is reported; a free one is locked and released", async () => {
    const folder = temporaryFolder();
    const held = await takeDevices(folder, ["the relays"], 0);
    const devices = new Devices(folder);
    expect(await devices.take(["the relays"])).toMatch(/in use/);
    await held.release();
    const later = new Devices(folder);
    expect(await Promise.all([later.take(["the relays"]), later.take(["the relays", "the switch"])])).toEqual([
      null,
      null,
    ]);
    await later.release();
    await (await takeDevices(folder, ["the relays", "the switch"], 0)).release();
  });
});

function findingsOf(cutter: FakeCutter, other: Partial<DeviceAccess> = {}): Promise<readonly Finding[]> {
  const [settings] = bench.cutters.filter(({ name }) => name === "relays");
  if (settings === undefined) throw new Error("The bench has relays.");
  const cables = bench.cables.filter((cable) => cable.cutter.name === "relays");
  return checkCutter(settings, cables, accessTo(cutter, other));
}

function accessTo(cutter: FakeCutter, other: Partial<DeviceAccess> = {}): DeviceAccess {
  return {
    take: () => Promise.resolve(null),
    openCutter: () => Promise.resolve(cutter),
    openSource: () => Promise.reject(new Error("There is none.")),
    isLeftCut: () => Promise.resolve(false),
    ...other,
  };
}

/** A cutter with given states of its cables. It can neither cut nor heal. */
class FakeCutter implements OpenCutter {
  readonly name = "relays";
  readonly healsByItself = true;
  readonly cutsOneWay = false;
  readonly calls: string[] = [];
  readonly #states: Readonly<Record<string, CircuitState>>;

  constructor(states: Readonly<Record<string, CircuitState>> = {}) {
    this.#states = states;
  }

  cut(): Promise<void> {
    return Promise.reject(new Error("A doctor cuts nothing."));
  }

  heal(): Promise<void> {
    return Promise.reject(new Error("A doctor heals nothing."));
  }

  read({ name }: { readonly name: string }): Promise<CircuitState> {
    this.calls.push(`read ${name}`);
    return Promise.resolve(this.#states[name] ?? "whole");
  }

  identify() {
    this.calls.push("identify");
    return Promise.resolve({ device: "relays 1.0", remarks: ["It heals by itself."] });
  }

  close(): Promise<void> {
    this.calls.push("close");
    return Promise.resolve();
  }
}
