import { describe, expect, it, onTestFinished } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { Cabling } from "../local/cabling.ts";
import { EmulatedMachines } from "./machines.ts";

/** Machines whose boards and brokers only record what is done to them. */
function machinesOf(text: string) {
  const bench = parseBench(`name: test\n${text}`, "test.yaml");
  const done: string[] = [];
  const withoutCarrier = new Set<string>();
  const note = async (what: string): Promise<void> => void done.push(what);
  const cabling = new Cabling(bench, () => undefined);
  const machines = new EmulatedMachines({
    bench,
    cabling,
    brokers: new Map(),
    boardOf: (name) => ({
      name,
      run: (command) => note(`${name}: ${command.slice(-2).join(" ")}`).then(() => ({ status: 0, out: "", err: "" })),
      powerOff: () => note(`${name} off`),
      setCarrier: async (has) => void (has ? withoutCarrier.delete(name) : withoutCarrier.add(name)),
    }),
    boot: (name) => note(`${name} boots`),
    replaceCard: (name) => note(`${name} gets a card`),
  });
  return { machines, cabling, done, withoutCarrier };
}

describe("the carrier of an emulated board", () => {
  async function wired(text: string) {
    const parts = machinesOf(text);
    await parts.cabling.addPath("pi-1", "broker", 1, 0);
    onTestFinished(() => parts.cabling.close());
    return parts;
  }

  it("given a cut cable at a switch without power, then it returns only when both have ended", async () => {
    const { machines, withoutCarrier } = await wired("boards: 2");
    await machines.cut("pi-1", "both");
    expect([...withoutCarrier]).toEqual(["pi-1"]);
    await machines.order({ kind: "switchOff", switch: "switch" });
    expect([...withoutCarrier]).toEqual(["pi-1", "pi-2"]);
    await machines.order({ kind: "switchOn", switch: "switch" });
    expect([...withoutCarrier]).toEqual(["pi-1"]);
    await machines.heal("pi-1");
    expect([...withoutCarrier]).toEqual([]);
  });

  it("given a one-way cut, or a cut of the broker's cable, then it stays", async () => {
    const { machines, cabling, withoutCarrier } = await wired("boards: 2");
    await machines.cut("pi-1", "fromFirstEnd");
    await machines.cut("broker", "both");
    expect(cabling.cuts.map(({ cable }) => cable)).toEqual(["pi-1", "broker"]);
    expect([...withoutCarrier]).toEqual([]);
  });

  it("given a board with two cables, then a cut of one leaves it the other", async () => {
    const { machines, withoutCarrier } = await wired(`boards: 1
cables:
  - { name: first, ends: ["pi-1:eth0", "switch:1"] }
  - { name: second, ends: ["pi-1:eth1", "switch:2"] }
  - { name: broker, ends: [broker, "switch:3"] }`);
    await machines.cut("first", "both");
    expect([...withoutCarrier]).toEqual([]);
  });
});

describe("an emulated board", () => {
  const crash = expect.stringMatching(/^pi-1: .*kill --signal=KILL adrift.service; systemctl stop adrift.service$/);

  it("given a crash, then systemd starts its program again, without a boot", async () => {
    const { machines, done } = machinesOf("boards: 2");
    await machines.kill("pi-1");
    expect(machines.running).toEqual(["pi-2"]);
    await machines.start("pi-1");
    expect(done).toEqual([crash, "pi-1: start adrift.service"]);
  });

  it("given a new card after a crash, then the machine is off while the card is written, and boots from it", async () => {
    const { machines, done } = machinesOf("boards: 2");
    await machines.kill("pi-1");
    await machines.order({ kind: "eraseCard", board: "pi-1" });
    await machines.start("pi-1");
    expect(done).toEqual([crash, "pi-1 off", "pi-1 gets a card", "pi-1 boots"]);
  });
});
