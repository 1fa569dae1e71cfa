/**
 * A controller for tests. It cuts and heals the cable `uplink` of the firewall bench up to a given step, and there kills
 * itself with SIGKILL or waits to be killed. Argument: its settings as JSON.
 */

import type { CommandHost } from "../cutter-context.ts";
import { firewallBench } from "../firewall/firewall-namespaces.fixture.ts";
import { createHosts } from "../hosts/command-host.ts";
import { absentPerson } from "../person.ts";
import { openCutters } from "./cutters.ts";

/** The step at which the controller stops. */
export type Step =
  "opened" | "entry written" | "cut in progress" | "cut" | "heal in progress" | "healed" | "close in progress";

export type ControllerSettings = {
  readonly board: string;
  readonly peer: string;
  readonly ledgerFolder: string;
  readonly leaseMs: number;
  readonly stopAt: Step;
  readonly dies: boolean;
};

const settings = JSON.parse(process.argv[2] ?? "") as ControllerSettings;
/** The steps reached before and during the next command to a board. */
let next: { readonly before: Step | null; readonly during: Step | null } = { before: null, during: null };

const { hostOf } = createHosts((name) => {
  return { kind: "namespace", namespace: name === "pi-1" ? settings.board : settings.peer };
});
const cutters = await openCutters({
  bench: firewallBench,
  context: {
    bench: firewallBench,
    folder: "/",
    hostOf: (name) => watched(hostOf(name)),
    person: absentPerson,
    circuitSeen: () => null,
    virtual: null,
    openBrokers: null,
  },
  ledgerFolder: settings.ledgerFolder,
  leaseMs: settings.leaseMs,
  log: (sentence) => process.stdout.write(`${sentence}\n`),
});
await reach("opened");
next = { before: "entry written", during: "cut in progress" };
await cutters.cut("uplink", "both");
await reach("cut");
next = { before: null, during: "heal in progress" };
if (settings.stopAt !== "close in progress") await cutters.heal("uplink");
await reach("healed");
next = { before: null, during: "close in progress" };
await cutters.close();

function watched(host: CommandHost): CommandHost {
  return {
    ...host,
    run: async (command, input, withinMs) => {
      if (next.before !== null) await reach(next.before);
      const running = host.run(command, input, withinMs);
      if (next.during !== null) await reach(next.during);
      return running;
    },
  };
}

async function reach(step: Step): Promise<void> {
  if (step !== settings.stopAt) return;
  process.stdout.write(`${step}\n`);
  if (settings.dies) process.kill(process.pid, "SIGKILL");
  await new Promise((resolve) => setTimeout(resolve, 60_000));
}
