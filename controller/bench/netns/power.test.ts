import { expect, test, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { planNetwork } from "./plan-network.ts";
import { Power } from "./power.ts";

const plan = planNetwork(parseBench("boards: 2", "table.yaml"));

/** A switch whose power changes only when the test continues. */
function setUp() {
  const steps: (() => void)[] = [];
  const step = () => new Promise<void>((resolve) => steps.push(resolve));
  const network = { setPower: step, takeSwitchDown: () => step().then(() => []), bringPortsUp: step };
  const agent = { start: step, kill: step };
  const power = new Power(plan, network, new Map([["switch", agent]]));
  const pass = async (change: Promise<void>) => {
    const ended = change.then(() => true);
    while (!(await Promise.race([ended, new Promise((resolve) => setImmediate(resolve, false))]))) steps.shift()?.();
  };
  return { power, pass };
}

test("given a cut while a switch loses its power, then it is made when the switch is on again", async () => {
  const { power, pass } = setUp();
  const cut = vi.fn(() => Promise.resolve());
  const switchingOff = power.set("switch", false);
  await power.manage("pi-1", cut);
  await pass(switchingOff);
  expect(cut).not.toHaveBeenCalled();
  await pass(power.set("switch", true));
  expect(cut).toHaveBeenCalledOnce();
});

test("given a cut that is being made, then the switch loses its power only afterwards", async () => {
  const { power, pass } = setUp();
  const done: string[] = [];
  let finish = () => {};
  const cutting = power.manage("pi-1", () => new Promise<void>((resolve) => (finish = resolve)));
  const switchingOff = pass(power.set("switch", false)).then(() => done.push("off"));
  for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  done.push("cut");
  finish();
  await Promise.all([cutting, switchingOff]);
  expect(done).toEqual(["cut", "off"]);
});

test("given actions that waited for a switch, when another one arrives while they are made, then it is the last", async () => {
  const { power, pass } = setUp();
  const done: string[] = [];
  await pass(power.set("switch", false));
  await power.manage("pi-1", async () => {
    done.push("pi-1 cut");
    await power.manage("pi-2", async () => void done.push("pi-2 healed"));
  });
  await power.manage("pi-2", async () => void done.push("pi-2 cut"));
  await pass(power.set("switch", true));
  expect(done.at(-1)).toBe("pi-2 healed");
});
