import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { commandsIn, wordsOf } from "../../../../test/advice/user.fixture.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { runAdriftSync } from "../../../base/adrift-process.fixture.ts";
import { builtProgram } from "../../../base/command.fixture.ts";
import { firewallBench, firewallParts, Namespaces } from "../firewall/firewall-namespaces.fixture.ts";
import { absentPerson } from "../person.ts";
import { openCutters } from "./cutters.ts";
import type { ControllerSettings, Step } from "./cutters-controller.fixture.ts";
import { defaultLedgerFolder, Ledger } from "./ledger.ts";
import { healLeftovers, leftoverCuts } from "./leftovers.ts";

const controllerProgram = await builtProgram(new URL("./cutters-controller.fixture.ts", import.meta.url));
/** Longer than any of these tests. */
const longLeaseMs = 600_000;
const healedMsMax = 10_000;

describe.skipIf(lacks(...firewallParts))("a controller that is killed or hangs", () => {
  let namespaces: Namespaces;
  let stateHome = "";
  let ledgerFolder = "";
  const started: ChildProcess[] = [];

  beforeAll(async () => {
    namespaces = await Namespaces.make();
  });
  beforeEach(() => {
    stateHome = temporaryFolder();
    ledgerFolder = defaultLedgerFolder({ XDG_STATE_HOME: stateHome });
  });
  afterEach(async () => {
    for (const child of started.splice(0)) await kill(child.pid);
  });
  afterAll(() => namespaces.dispose());

  const steps: readonly Step[] = [
    "opened",
    "entry written",
    "cut in progress",
    "cut",
    "heal in progress",
    "healed",
    "close in progress",
  ];
  test.each(steps)(
    "given a controller that is killed with SIGKILL at the step '%s', then nothing stays cut",
    async (step) => {
      const controller = await startController(step, { dies: true });
      await gone(controller);
      await expectWhole();
    },
  );

  test.each(["SIGINT", "SIGTERM", "SIGHUP", "SIGKILL"] as const)(
    "given a cut, when the controller is ended by %s, then the cable is healed",
    async (signal) => {
      const controller = await startController("cut");
      expect(await namespaces.look(uplink)).toBe("both");
      controller.kill(signal);
      const endedMs = performance.now();
      await expectWhole();
      console.info(`whole ${Math.round(performance.now() - endedMs)} ms after ${signal}`);
    },
  );

  test("given a controller that hangs, when its lease expires, then the cut healer kills it and heals", async () => {
    const controller = await startController("cut", { leaseMs: 1_500 });
    controller.kill("SIGSTOP");
    await gone(controller);
    expect(controller.signalCode).toBe("SIGKILL");
    await expectWhole();
  });

  test("given a laptop that has slept longer than a lease, when the controller renews it, then the cut healer spares it", async () => {
    const controller = await startController("cut", { leaseMs: 15_000 });
    const [name = ""] = readdirSync(ledgerFolder).filter((file) => file.endsWith(".cut"));
    const renewedMs = () => statSync(join(ledgerFolder, name)).mtimeMs;
    const firstMs = renewedMs();
    await expect.poll(renewedMs).toBeGreaterThan(firstMs);
    // As if the laptop had slept since this renewal. The next one is 5 s away.
    utimesSync(join(ledgerFolder, name), 0, 0);
    await expect.poll(() => controller.signalCode ?? renewedMs()).not.toBe(0);
    expect(controller.signalCode).toBeNull();
    controller.kill("SIGKILL");
    await expectWhole();
  });

  test("given a cut healer that is killed, then another one replaces it", async () => {
    const controller = await startController("cut");
    const first = healerPid();
    await kill(first);
    await expect.poll(() => healerPid()).not.toBe(first);
    controller.kill("SIGKILL");
    await expectWhole();
  });

  test("given a killed controller and cut healer, then the cut is listed, and the next start heals it", async () => {
    await killBoth();
    expect(await leftoverCuts(ledgerFolder)).toEqual([
      { what: "the cable uplink of the bench firewalls", advice: expect.stringContaining("npx adrift heal") },
    ]);
    const logged: string[] = [];
    const context = namespaces.context;
    const log = (sentence: string) => void logged.push(sentence);
    const cutters = await openCutters({ bench: firewallBench, context, ledgerFolder, log });
    expect(logged).toEqual(["An earlier run left the cable uplink of the bench firewalls cut: healed."]);
    expect(await namespaces.look(uplink)).toBe("whole");
    expect(await cutters.close()).toEqual({ leftovers: [] });
    await expectWhole();
  });

  test("given a killed controller and cut healer, when a user runs adrift heal, then the cable is whole [cutters/leases/leftovers.ts]", async () => {
    await killBoth();
    const advised = commandsIn((await leftoverCuts(ledgerFolder))[0]?.advice ?? "");
    const heal = () => runAdriftSync(advised.flatMap(wordsOf), { cwd: stateHome, env: { XDG_STATE_HOME: stateHome } });
    expect(heal()).toMatchObject({
      status: 0,
      stderr: "An earlier run left the cable uplink of the bench firewalls cut: healed.\n",
    });
    await expectWhole();
    expect(heal()).toMatchObject({ status: 0, stdout: expect.stringContaining("Nothing is cut"), stderr: "" });
  });

  test("given a cut on a device that no longer exists, when it is healed, then the error names the device and the entry stays", async () => {
    const owner = { pid: 2 ** 30, start: null };
    const ledger = await Ledger.open(ledgerFolder);
    await ledger.add({
      owner,
      leaseMs: longLeaseMs,
      what: { kind: "cable", cable: "uplink", direction: "both" },
      devices: ["the firewall of pi-1"],
      bench: firewallBench,
      folder: "/",
      hosts: { "pi-1": { kind: "namespace", namespace: "adrift-no-such-namespace" } },
    });
    const left = await healLeftovers(ledgerFolder, () => undefined, absentPerson);
    expect(left).toEqual([{ what: "the cable uplink of the bench firewalls", advice: expect.stringMatching(/pi-1/) }]);
    expect(await ledger.list()).toHaveLength(1);
  });

  test("given a bench in use, when another run opens it, then the error names the process", async () => {
    const controller = await startController("cut");
    const second = openCutters({ bench: firewallBench, context: namespaces.context, ledgerFolder });
    await expect(second).rejects.toThrow(`is in use by another run of Adrift (process ${controller.pid})`);
    expect(await namespaces.look(uplink)).toBe("both");
    controller.kill("SIGKILL");
    await expectWhole();
  });

  async function startController(
    stopAt: Step,
    { dies = false, leaseMs = longLeaseMs }: { readonly dies?: boolean; readonly leaseMs?: number } = {},
  ): Promise<ChildProcess> {
    const { board, peer } = namespaces;
    const settings: ControllerSettings = { board, peer, ledgerFolder, leaseMs, stopAt, dies };
    const child = spawn(process.execPath, [controllerProgram, JSON.stringify(settings)], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    started.push(child);
    let output = "";
    child.stdout.on("data", (text) => {
      output += String(text);
    });
    await expect.poll(() => output).toContain(`${stopAt}\n`);
    return child;
  }

  async function killBoth(): Promise<void> {
    const controller = await startController("cut");
    const healer = healerPid();
    // Stopped first, so that the cut healer cannot react to the end of its controller.
    process.kill(healer, "SIGSTOP");
    controller.kill("SIGKILL");
    await gone(controller);
    await kill(healer);
    expect(await namespaces.look(uplink)).toBe("both");
  }

  async function expectWhole(): Promise<void> {
    const isWhole = async () => {
      expect(await namespaces.look(uplink)).toBe("whole");
      expect(readdirSync(ledgerFolder).filter((name) => name !== "devices")).toEqual([]);
      expect(healers()).toEqual([]);
    };
    await vi.waitFor(isWhole, { timeout: healedMsMax, interval: 5 });
  }

  /** The process ids of the cut healers of this ledger. */
  function healers(): readonly number[] {
    const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
    return pids.filter((pid) => commandLine(pid).includes(`cut-healer-entry.mjs\0${ledgerFolder}\0`)).map(Number);
  }

  function healerPid(): number {
    const [pid] = healers();
    if (pid === undefined) throw new Error("There is no cut healer.");
    return pid;
  }
});

const uplink = firewallBench.cables.find(({ name }) => name === "uplink") ?? missingCable();

function missingCable(): never {
  throw new Error("The bench has no cable uplink.");
}

function commandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}

async function gone(child: ChildProcess): Promise<void> {
  if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
}

async function kill(pid: number | undefined): Promise<void> {
  if (pid === undefined || !existsSync(`/proc/${pid}`)) return;
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already ended.
  }
  await expect.poll(() => commandLine(String(pid))).toBe("");
}
