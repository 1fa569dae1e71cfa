import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { commandsIn, wordsOf } from "../../../../test/advice/user.fixture.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { startAdrift } from "../../../base/adrift-process.fixture.ts";
import { openCutters } from "../../cutters/leases/cutters.ts";
import { FakeRouter } from "../../cutters/switch/routeros.fixture.ts";
import { type AgentTable, TestAgent } from "../../cutters/switch/snmp-agent.fixture.ts";
import { contextFor } from "../../cutters/switch/switch-bench.fixture.ts";
import { rackChecks } from "./checkup.ts";
import { examine } from "./examine.ts";
import { trialCuts } from "./switch-power.ts";
import { probeSwitch } from "./switch-probe.ts";

const [up, down] = [1, 2];
const [searching, delivering] = [2, 3];

describe("a switch that powers a board over the port that it closes", () => {
  let folder: string;
  let agent: TestAgent;
  beforeEach(async () => {
    folder = temporaryFolder();
    writeFileSync(join(folder, "community"), "private\n", { mode: 0o600 });
    const integers = (...numbers: number[]) => numbers.map((number) => ({ number, type: "integer" }) as const);
    const tables: AgentTable[] = [
      {
        name: "ports",
        entryOid: "1.3.6.1.2.1.2.2.1",
        indexLength: 1,
        columns: [{ number: 2, type: "text" }, ...integers(7, 8)],
        rows: [1, 2].map((port) => [48 + port, `gi${port}`, up, up]),
      },
      {
        name: "outlets",
        entryOid: "1.3.6.1.2.1.105.1.1.1",
        indexLength: 2,
        columns: integers(3, 6),
        rows: [1, 2].map((port) => [1, 48 + port, 1, port === 1 ? delivering : searching]),
      },
    ];
    agent = await TestAgent.start("private", tables);
  });
  afterEach(() => {
    agent.close();
  });

  function rack(power = "") {
    const management = `protocol: snmp-v2c, address: "${agent.address}", passwordFile: community`;
    const text = `
boards: [{ name: pi-1, ${power} }]
switches: [{ name: switch, ports: [gi1, gi2] }]
cutters: [{ name: ports, driver: switch, switch: switch, ${management} }]
powerSources: [{ name: poe, driver: poe, ${management} }]
cutter: ports
`;
    writeFileSync(join(folder, "bench.yaml"), text);
    return { bench: parseBench(text, "bench.yaml"), folder, ledgerFolder: join(folder, "ledger"), version: "0" };
  }
  const declared = 'power: "poe:49"';
  const portState = () => agent.read("ports", 7, [49]);
  const stopDelivering = () => agent.write("outlets", 6, [1, 49], searching);
  const open = ({ bench, ledgerFolder }: ReturnType<typeof rack>) =>
    openCutters({ bench, ledgerFolder, context: { ...contextFor(folder, []), bench } });
  async function findings(group: string, power?: string) {
    const { checks, release } = rackChecks(rack(power));
    return (await examine(checks.filter((check) => check.group === group)).finally(release))[0]?.findings;
  }

  it.each([declared, ""])(
    "given a cut that takes the power (%s), then the cable heals, and the heal fails",
    async (power) => {
      const cutters = await open(rack(power));
      await cutters.cut("pi-1", "both");
      stopDelivering();
      await expect(cutters.heal("pi-1")).rejects.toThrow(/power \(PoE\) of its port gi1 .* cut of pi-1 was a crash/);
      expect([portState(), await cutters.close()]).toEqual([up, { leftovers: [] }]);
    },
  );

  it("given a board that the run switches off and on during a cut, then the heal succeeds", async () => {
    const cutters = await open(rack(declared));
    await cutters.cut("pi-1", "both");
    await cutters.switchOff("pi-1");
    stopDelivering();
    await cutters.switchOn("pi-1");
    await cutters.heal("pi-1");
    expect([portState(), await cutters.close()]).toEqual([up, { leftovers: [] }]);
  });

  it("given the doctor without a trial cut, then it asks for one", async () => {
    expect(await findings("switches")).toContainEqual(
      expect.objectContaining({
        what: expect.stringContaining("powers pi-1 over"),
        advice: expect.stringContaining("--try-cut"),
      }),
    );
  });

  it("given a trial cut that keeps the power, then the switch is ok", async () => {
    expect(await examine(trialCuts(rack(declared), 0), 60_000)).toMatchObject([
      { findings: [{ condition: "ok", what: "pi-1 kept its power during a cut" }] },
    ]);
    expect(portState()).toBe(up);
  });

  it("given no outlet whose state is reported, then the trial cut is unchecked", async () => {
    for (const outlet of [49, 50]) agent.write("outlets", 3, [1, outlet], down);
    expect(await examine(trialCuts(rack(), 0), 60_000)).toMatchObject([{ findings: [{ condition: "unchecked" }] }]);
  });

  it("given a trial cut that takes the power, then that is wrong, and the cable is whole again", async () => {
    const examined = examine(trialCuts(rack(), 2_000), 60_000);
    await expect.poll(portState).toBe(down);
    stopDelivering();
    expect(await examined).toMatchObject([
      { findings: [{ condition: "wrong", what: expect.stringContaining("crash") }] },
    ]);
    expect(portState()).toBe(up);
  });

  it("given adrift doctor --try-cut, then it cuts the port, heals it, and prints the result [setup/doctor/switch-power.ts]", async () => {
    const advised = commandsIn((await findings("switches"))?.map(({ advice }) => advice).join("\n") ?? "", "doctor");
    const { ended } = startAdrift(advised.flatMap(wordsOf), { cwd: folder, env: { XDG_STATE_HOME: folder } });
    await expect.poll(portState).toBe(down);
    expect((await ended).out).toContain("pi-1 kept its power during a cut");
    expect(portState()).toBe(up);
  });

  it("given an outlet from which the board draws no power, then that is wrong", async () => {
    expect(await findings("power", declared)).toMatchObject([{ condition: "ok" }]);
    expect(await findings("power", 'power: "poe:50"')).toMatchObject([
      { condition: "wrong", what: expect.stringContaining("delivers no power at its outlet 50") },
    ]);
  });
});

it("given a MikroTik switch, then speed and spanning tree of its ports are read", async () => {
  const router = await FakeRouter.start();
  router.set("ether2", { edge: "no", rate: "2.5Gbps" });
  router.set("ether3", { disabled: "true", rate: "" });
  const ports = await probeSwitch(router.management(), router.folder).finally(() => router.dispose());
  expect(Object.fromEntries(ports)).toEqual({
    ether1: { speedMbps: 100, spanningTree: "edge" },
    ether2: { speedMbps: 2_500, spanningTree: "waits" },
    ether3: { speedMbps: null, spanningTree: "down" },
  });
});
