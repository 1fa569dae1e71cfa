import { spawn, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, test, vi } from "vitest";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { controllerNode, parseBench } from "../../../hardware/bench.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { builtInBench, builtInExperiment, builtInExperimentNames } from "../../base/built-in.ts";
import { useRunFolder } from "../run-folder.fixture.ts";
import { netnsLeftovers, sweepNetnsLeftovers } from "./leftovers.ts";
import { addressOf, planNetwork } from "./plan-network.ts";
import { netnsParts } from "./requirements.fixture.ts";
import { expectValidRun, output, WatchedRun } from "./run.fixture.ts";

const isSkipped = lacks(...netnsParts, "snmpget");

/** The first has its own file. The others do nothing to cables that it and `ring-faults.yaml` do not, and run on local benches. */
const covered = ["cut-leader", "cut-follower", "clock-drift-lease", "double-fault-election"];

/**
 * The built-in experiments that cut cables. The others affect machines, which netns benches share with local ones, where all
 * built-in experiments run: here `machine-faults.yaml` has one fault of each kind.
 */
const condensed = builtInExperimentNames().filter((name) => {
  return !covered.includes(name) && /fault: (cut|flap|isolate)/.test(builtInExperiment(name)?.text ?? "");
});

const folder = useRunFolder({
  "long-cut.yaml": `
duration: 110s
faults:
  - { fault: cut, target: leader, at: 1s, for: 100s }
`,
  "board-cut.yaml": "duration: 110s\nfaults: [{ fault: cut, target: pi-1, at: 6s, for: 100s }]\n",
  "quiet.yaml": "duration: 12s\n",
  "machine-faults.yaml": `
duration: 32s
faults:
  - { fault: broker-down, target: broker, at: 2s, for: 2s }
  - { fault: disk-stall, target: leader, at: 8s, for: 3s }
  - { fault: crash, target: leader, at: 14s, for: 2s }
  - { fault: replace, target: a follower, at: 19s, for: 2s }
  - { fault: power-cut, target: all, at: 26s, for: 2s }
expect:
  - linearizable
  - exactly-once
`,
  "ring.yaml": `
name: ring
timing: lan
switches: [switch-a, switch-b, switch-c]
brokers:
  - { name: inbox-1, board: pi-1 }
  - { name: inbox-2, board: pi-2 }
  - { name: inbox-3, board: pi-3 }
boards:
  - { name: pi-1 }
  - { name: pi-2 }
  - { name: pi-3 }
cables:
  - { name: a, ends: ["pi-1:eth0", "switch-a:ge-0/0/1"] }
  - { name: b, ends: ["pi-2:eth0", "switch-b:1"] }
  - { name: c, ends: ["pi-3:eth0", "switch-c:1"] }
  - { name: short, ends: ["pi-1:eth1", "pi-2:2"] }
  - { name: ab, ends: ["switch-a:8", "switch-b:8"] }
  - { name: bc, ends: ["switch-b:9", "switch-c:8"] }
  - { name: ca, ends: ["switch-c:9", "switch-a:9"] }
`,
  "ring-faults.yaml": `
duration: 19s
faults:
  - { fault: cut, target: short, at: 2s, for: 6s }
  - { fault: cut, target: ab, at: 3s, for: 4s }
  - { fault: switch-off, target: switch-c, at: 11s, for: 4s }
  - { fault: cut, target: c, at: 12s, for: 5s }
expect:
  - linearizable
  - exactly-once
`,
});

const watched: WatchedRun[] = [];
afterAll(() => {
  for (const run of watched) run.kill();
});

/** Starts the command, which is killed after the tests. */
function watch(args: readonly string[], environment?: NodeJS.ProcessEnv): WatchedRun {
  const run = new WatchedRun(folder, args, environment);
  watched.push(run);
  return run;
}

describe.skipIf(isSkipped)("a bench of network namespaces", () => {
  describe.concurrent("the built-in experiments", () => {
    it.each([
      ...condensed.map((name) => [`${name}.yaml`, "netns"] as const),
      ["machine-faults.yaml", "netns"] as const,
      ["cut-leader.yaml", "netns:inbox-per-board"] as const,
      ["ring-faults.yaml", "netns:ring.yaml"] as const,
    ])("given %s on %s, then the run is valid", async (experiment, bench) => {
      await expectValidRun(() => watch([experiment, "--bench", bench, "--json"]));
    });
  });

  test("given that the leader's cable is cut, then SNMP has closed its port and the board has lost its carrier; Ctrl-C heals it", async () => {
    const run = watch(["long-cut.yaml", "--bench", "netns", "--json"]);
    const port = await run.portClosed("switch");
    const index = output(["ip", "-n", run.namespaceOf("switch"), "-o", "link", "show", port]).split(":")[0] ?? "";
    expect(run.snmpGet("switch", `1.3.6.1.2.1.2.2.1.7.${index}`)).toBe("2");
    expect(Number(run.snmpGet("switch", "1.3.6.1.2.1.11.17.0")), "requests to set something").toBeGreaterThan(0);
    run.interrupt();
    const document = await run.document();
    expect(document).toMatchObject({ verdict: "unknown", interrupted: true });
    const events = run.events(document);
    expect(events.flatMap(({ action }) => action?.kind ?? [])).toEqual(["cut", "heal"]);
    const [board = ""] = document.cuts[0]?.cables ?? [];
    expect(events).toContainEqual(
      expect.objectContaining({
        board,
        happening: expect.objectContaining({ kind: "carrier", interface: "eth0", up: false }),
      }),
    );
    await run.isGone();
  });

  test.skipIf(lacks("kcat"))("given that a partition's leader is cut off, then kcat finds the next one", async () => {
    const run = watch(["board-cut.yaml", "--bench", "netns:three-boards", "--json"]);
    const plan = planNetwork(parseBench(builtInBench("three-boards")?.text ?? "", "three-boards"));
    const address = (board: string): string => `${addressOf(plan, board, controllerNode)}:9092`;
    const runFolder = await vi.waitUntil(() => run.namespaces.has("switch") && run.folders()[0], patience);
    const keys = keyFiles(join(tmpdir(), runFolder, "keys"), controllerName);
    const settings = [
      "enable.idempotence=true",
      "socket.timeout.ms=5000",
      "security.protocol=ssl",
      `ssl.ca.location=${keys.authority}`,
      `ssl.certificate.location=${keys.certificate}`,
      `ssl.key.location=${keys.privateKey}`,
    ].flatMap((setting) => ["-X", setting]);
    const kcat = (input: string, ...args: string[]): string => {
      const command = ["netns", "exec", run.namespaceOf(controllerNode), "kcat", "-b", address("pi-2")];
      return spawnSync("ip", [...command, ...settings, ...args], { input, encoding: "utf8", timeout: 60_000 }).stdout;
    };
    await vi.waitUntil(() => kcat("", "-L").includes(address("pi-3")), patience);
    kcat("before\n", "-P", "-t", "new");
    await run.portClosed("switch");
    await vi.waitUntil(() => /leader [23],/.test(kcat("", "-L")), patience);
    kcat("during\n", "-P", "-t", "new");
    expect(kcat("", "-C", "-t", "new", "-e")).toBe("before\nduring\n");
    run.interrupt();
    await run.isGone();
  });

  describe("kill -9", () => {
    test.each(["the controller in its namespace", "the command that started it"])(
      "given that %s is killed in the middle of a cut, then nothing is left",
      async (who) => {
        const before = runFolders();
        const run = watch(["long-cut.yaml", "--bench", "netns", "--json"]);
        await run.portClosed("switch");
        const isInside = who.includes("namespace");
        process.kill(isInside ? run.insider : run.pid, "SIGKILL");
        const { status, err } = await run.ended;
        expect(status).toBe(isInside ? 1 : null);
        if (isInside) expect(err).toContain("was ended by SIGKILL");
        await run.isGone();
        await vi.waitUntil(() => runFolders().every((name) => before.includes(name)), patience);
      },
    );

    test("given that all processes that could clean up are killed, then the next start cleans up", async () => {
      const run = watch(["long-cut.yaml", "--bench", "netns", "--json"]);
      await run.portClosed("switch");
      const names = [...run.namespaces.values()].toSorted();
      const before = run.folders();
      const cleanups = output(["pgrep", "-f", `cleanup-process-entry.mjs (${run.pid}|${run.insider})$`])
        .trim()
        .split("\n");
      const healers = run.processesOf("controller").filter((pid) => pid !== run.insider);
      const insider = run.insider;
      for (const pid of [run.pid, ...cleanups.map(Number), ...healers, insider]) kill(pid);
      await run.ended;
      await vi.waitUntil(async () => (await netnsLeftovers()).length === names.length, patience);
      expect(await netnsLeftovers()).toEqual(names);
      const next = watch(["quiet.yaml", "--bench", "netns", "--json"]);
      await vi.waitUntil(async () => (await netnsLeftovers()).length === 0, patience);
      await vi.waitUntil(() => !before.some((name) => runFolders().includes(name)), patience);
      next.interrupt();
      await next.isGone();
      await run.isGone();
    });
  });

  test("given a namespace of a dead run, then it is removed with its processes, and other namespaces are kept", async () => {
    const { pid: dead } = spawnSync("true");
    const stale = `adrift-${dead}-abc-pi-1`;
    const foreign = `adrift-test-${process.pid}`;
    output(["ip", "netns", "add", stale]);
    output(["ip", "netns", "add", foreign]);
    try {
      const sleeper = spawn("ip", ["netns", "exec", stale, "sleep", "1000"], { stdio: "ignore" });
      const ended = new Promise((resolve) => sleeper.once("exit", (_, signal) => resolve(signal)));
      expect(await netnsLeftovers()).toContain(stale);
      await vi.waitUntil(() => output(["ip", "netns", "pids", stale]) !== "", patience);
      await sweepNetnsLeftovers();
      expect(await netnsLeftovers()).toEqual([]);
      expect(await ended).toBe("SIGKILL");
      expect(output(["ip", "netns", "list"])).toContain(foreign);
    } finally {
      spawnSync("ip", ["netns", "delete", stale]);
      output(["ip", "netns", "delete", foreign]);
    }
  });

  test("given a computer without snmpd, then the error says what to install, and nothing is created", async () => {
    const programs = join(folder, "programs");
    rmSync(programs, { recursive: true, force: true });
    spawnSync("mkdir", [programs]);
    for (const name of ["ip", "nsenter"]) symlinkSync(output(["which", name]).trim(), join(programs, name));
    const run = watch(["quiet.yaml", "--bench", "netns"], { PATH: programs });
    expect(await run.ended).toEqual({ status: 64, out: "", err: expect.stringContaining("apt install snmpd") });
    expect(run.namespaces.size).toBe(0);
  });

  test("given a container that may not create namespaces, when a run is started with --open, then the command ends with the reason", async () => {
    const programs = join(folder, "forbidden");
    mkdirSync(programs);
    for (const name of ["nsenter", "unshare", "snmpd"])
      symlinkSync(output(["which", name]).trim(), join(programs, name));
    writeFileSync(join(programs, "ip"), "#!/bin/sh\necho Operation not permitted >&2\nexit 1\n", { mode: 0o700 });
    const run = watch(["quiet.yaml", "--bench", "netns", "--open"], { PATH: programs });
    expect(await run.ended).toEqual({ status: 64, out: "", err: expect.stringContaining("--privileged") });
  });
});

const patience = { timeout: 30_000, interval: 20 };

/** The temporary folders of running benches. */
function runFolders(): readonly string[] {
  return readdirSync(tmpdir()).filter((name) => /^adrift-\w{6}$/.test(name));
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It has already ended.
  }
}
