import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import { builtCommand } from "../../base/command.fixture.ts";
import { netnsRackParts, startNetnsRack } from "../../bench/netns/rack.fixture.ts";
import { missOfTestRun, repeatAfterStall, stallIn } from "../../bench/stalls.fixture.ts";

const experiment = (nodes: string, faults: readonly string[]) =>
  `program: [python3, probe.py]\nnetwork: true\n${nodes}\nworkload: { kind: echo }\nduration: ${3 * faults.length + 4}s\nfaults:\n` +
  faults.map((fault, at) => `  - { ${fault}, at: ${3 * at + 1}s, for: 2s }\n`).join("");

const files = {
  // Its server leaves the process group, as PostgreSQL's processes do.
  "probe.py": `
import os, sys
from adapter import Adapter
node = Adapter()
with open(f"{node.folder}/starts", "a+") as file:
    print("start", file.tell() + 1, file=sys.stderr)
    file.write("x")
node.start("setsid", "--wait", "python3", os.path.abspath("beacon.py"), *node.ids)
node.on("echo")(lambda body: {"echo": body["echo"]})
ballast = b"x" * (int((sys.argv[1:] or [0])[0]) << 20)
node.run(lambda: os.path.exists(f"{node.folder}/ready"), leads=lambda: node.id == node.ids[1])
`,
  // Sends datagrams to all nodes, and logs each silence of a node and each stop of its own. 10.77 are boards, 10.78 brokers.
  "beacon.py": `
import select, socket, sys, time
own = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
own.bind(("", 5000))
for address in ["10.77.0.1", "10.77.0.2", "10.78.0.1"]:
    try:
        own.sendto(b"", (address, 5000))
        print("routed", address, flush=True)
    except OSError:
        pass
seen, before = {}, time.monotonic()
while True:
    now = time.monotonic()
    if now - before > 1.5:
        print("stopped", flush=True)
        seen = {}
    before = now
    for name in sys.argv[1:]:
        own.sendto(socket.gethostname().encode(), (name, 5000))
    while select.select([own], [], [], 0)[0]:
        name = own.recv(99).decode()
        if now - seen.get(name, now) > 1.5:
            print("missed", name, flush=True)
        seen[name] = now
    if len(seen) == len(sys.argv[1:]):
        open("ready", "w").close()
    time.sleep(0.05)
`,
  "one-way.yaml": experiment("nodes: 3", ["fault: one-way, target: leader, loses: outgoing"]),
  "split.yaml": experiment("nodes: 4", ["fault: split, groups: [[n0, n1], [n2, n3]]"]),
  "processes.yaml": experiment("nodes: 2", ["fault: pause, target: n0", "fault: crash, target: leader"]),
  "rack.yaml": experiment("", ["fault: cut, target: leader", "fault: power-cut, target: pi-4"]),
  "offer.py": `
import sys
from adapter import Adapter
node = Adapter()
node.on("echo")(lambda body: {"echo": body["echo"]})
node.fault("Read_only", end=lambda: print("ends", node.is_new, file=sys.stderr))(lambda: print("begins", file=sys.stderr))
node.run(lambda: True)
`,
  "offer.yaml": `
program: [python3, offer.py]
network: true
nodes: 1
workload: { kind: echo }
duration: 6s
faults:
  - { fault: adapter, name: Read_only, target: n0, at: 1s, for: 3s }
  - { fault: power-cut, target: n0, at: 3s, for: 2s }
`,
  // Each node counts for itself, which is right only if there is one.
  "counter.py": `
import itertools
from adapter import Adapter
node, numbers = Adapter(), itertools.count()
node.on("next")(lambda body: {"value": next(numbers)})
node.run(lambda: True)
`,
  "counter.mjs": `
export default { initial: 0, step: (count) => ({ state: count + 1, output: count }) };
export const generate = () => ({ type: "next" });
export const timeoutMs = 30_000;
`,
  "missing.py": `import adapter\nadapter.Adapter()\nadapter.require("no-such-server", "its-package")`,
  "slow.py": "import time\ntime.sleep(600)",
};

function writeFiles(folder: string): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  cpSync(new URL("../../../device/program/adapters/adapter.py", import.meta.url), join(folder, "adapter.py"));
}

/** The different lines in the log of each of these nodes, sorted. */
function logsIn(folder: string, nodes: readonly string[]): readonly string[][] {
  const linesOf = (node: string) =>
    readFileSync(join(folder, "runs/latest", `${node}.log`), "utf8")
      .trim()
      .split("\n");
  return nodes.map((node) => [...new Set(linesOf(node))].sort());
}

function beacons(): number {
  return Number(spawnSync("pgrep", ["-cf", "^python3 /var/tmp/files/beacon.py"], { encoding: "utf8" }).stdout);
}

describe.skipIf(lacks(...netnsRackParts, "python3", "pgrep", "newuidmap"))("nodes with a network", () => {
  const folder = useTemporaryFolder();
  const onNetns = "test -w echo --bench netns --network --node-count 1 --time-limit 2";
  const withModel = "test --model counter.mjs --network --time-limit 3 --rate 20";
  beforeAll(() => writeFiles(folder));

  async function adrift(line: string, [program, ...prefix] = [process.execPath]) {
    const words = [...prefix, await builtCommand(), ...line.split(" ")];
    return await new Promise<{ status: number | null; text: string }>((resolve) => {
      const child = execFile(program ?? "", words, { cwd: folder }, (_, out, err) =>
        resolve({ status: child.exitCode, text: (out + err).replaceAll(/\s+/g, " ") }),
      );
    });
  }

  /** Runs an experiment, and compares the nodes' logs. A stall of the machine adds silences to them, and hides others. */
  async function expectLogs(file: string, nodes: readonly string[], expected: readonly string[][]): Promise<void> {
    const withoutSilences = (logs: readonly string[][]): string[][] =>
      logs.map((lines) => lines.filter((line) => !/^(missed|stopped)/.test(line)));
    await repeatAfterStall(
      async () => {
        const { status, text } = await adrift(`run ${file} --bench netns`);
        expect(status, text).toBe(0);
        const logs = logsIn(folder, nodes);
        expect(withoutSilences(logs)).toEqual(withoutSilences(expected));
        return { logs, stall: stallIn(text) };
      },
      ({ logs, stall }) =>
        isDeepStrictEqual(logs, expected) ? null : { what: `The logs of ${file} are ${JSON.stringify(logs)}.`, stall },
    );
  }

  it.each([
    ["one-way.yaml", { n0: ["missed n1"], n1: [], n2: ["missed n1"] }],
    ["split.yaml", { n0: ["missed n2", "missed n3"], n3: ["missed n0", "missed n1"] }],
  ])("given %s, then exactly that traffic is lost, and no node has a route to the bench", async (file, missed) => {
    const expected = Object.values(missed).map((lines) => [...lines, "start 1"]);
    await expectLogs(file, Object.keys(missed), expected);
  });

  it("given a pause and a crash, then they reach a server outside the process group, and its folder survives", async () => {
    const expected = [
      ["missed n1", "start 1", "stopped"],
      ["missed n0", "start 1", "start 2"],
    ];
    await expectLogs("processes.yaml", ["n0", "n1"], expected);
  });

  it.each([
    ["-- python3 missing.py", "no-such-server is missing. Install it with: apt install its-package"],
    ["--start-limit 1 -- python3 slow.py", 'n0 did not answer "init" in time. --start-limit'],
    ["--memory-limit 64 -- python3 probe.py 100", "more than the 64 MiB that this board allows. --memory-limit"],
  ])("given %s, then the verdict is unknown, with what to do", async (options, advice) => {
    expect(await adrift(`${onNetns} ${options}`)).toEqual({ status: 2, text: expect.stringContaining(advice) });
  });

  it("given an adapter's fault whose end falls into a power cut, then the restarted adapter ends it", async () => {
    const { status, text } = await adrift("run offer.yaml --bench netns");
    expect(status, text).toBe(0);
    expect(text).toContain("1 adapter:Read_only");
    expect(logsIn(folder, ["n0"])[0]).toEqual(expect.arrayContaining(["begins", "ends False"]));
  });

  it.each([
    [1, 0],
    [2, 1],
  ])("given a model of a counter and %i nodes that count alone, then the status is %i", async (nodes, expected) => {
    const { status, text } = await adrift(`${withModel} --bench netns --node-count ${nodes} -- python3 counter.py`);
    expect(status, text).toBe(expected);
  });

  it("given a higher limit, then a node may take more than 512 MiB", async () => {
    // Without faults every request must be answered, so a stall of the node leaves the run undecided.
    const { status, text } = await repeatAfterStall(
      () => adrift(`${onNetns} --memory-limit 800 -- python3 probe.py 600`),
      (run) => missOfTestRun(run.text),
    );
    expect(status, text).toBe(0);
  });

  it("given that Adrift is killed, then its records remain, but no server and no namespace", async () => {
    const words = `${onNetns} --time-limit 600 --nemesis pause --nemesis-interval 1 -- python3 probe.py`.split(" ");
    const { child } = startAdrift(words, { cwd: folder });
    await expect.poll(beacons, { interval: 300 }).toBe(1);
    const stored = (file: string) => readFileSync(join(folder, "runs/latest", file), "utf8");
    await expect.poll(() => stored("verdict.json")).toContain('"kind": "pause"');
    await expect.poll(() => stored("history.jsonl")).toContain("echo_ok");
    child.kill("SIGKILL");
    await once(child, "exit");
    expect(JSON.parse(stored("verdict.json"))).toMatchObject({ verdict: "unknown", interrupted: true });
    expect(stored("events.jsonl")).toContain('"starts"');
    expect(stored("n0.log")).toContain("start 1");
    await expect.poll(beacons, { interval: 300 }).toBe(0);
    await expect.poll(() => spawnSync("ip", ["netns"], { encoding: "utf8" }).stdout).not.toContain(`-${child.pid}-`);
  });

  it("given a rack, then it refuses until its file allows it, and a cut and a power cut then reach the servers", async () => {
    const rack = await startNetnsRack({ linkMs: 500, bootMs: 500, switchingMs: 0, timeoutPercent: 0 });
    try {
      const file = join(rack.hardware.folder, "bench.yaml");
      const run = () => rack.adrift("run", "./rack.yaml", "--bench", "rack:bench.yaml");
      writeFiles(rack.hardware.folder);
      expect(await run()).toMatchObject({ status: 64, err: expect.stringContaining('Add "allowNetwork: true"') });
      writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), allowNetwork: true }));
      const { status, out, err } = await run();
      expect(status, out + err).toBe(0);
      expect(logsIn(rack.hardware.folder, ["pi-1", "pi-4"])).toEqual([
        expect.arrayContaining(["missed pi-2", "missed pi-4"]),
        expect.arrayContaining(["missed pi-2", "start 2"]),
      ]);
      const counted = await rack.adrift(...`${withModel} --bench rack:bench.yaml -- python3 counter.py`.split(" "));
      expect(counted, counted.err).toMatchObject({ status: 1, out: expect.stringContaining("next → 0") });
    } finally {
      await rack.close();
    }
  });

  it("given an ordinary user with subordinate ids, then it needs no sudo", async () => {
    writeFileSync(join(folder, "ids"), "nobody:200000:65536\n");
    rmSync(join(folder, "runs"), { recursive: true, force: true });
    chmodSync(folder, 0o777);
    // Only these processes see the ids.
    const script = `for file in subuid subgid; do mount --bind ids /etc/$file; done; export HOME=$PWD
      exec setpriv --reuid=nobody --regid=nogroup --clear-groups "$@"`;
    const asUser = ["unshare", "--mount", "sh", "-ec", script, "sh", process.execPath];
    const { status, text } = await adrift("run one-way.yaml --bench netns", asUser);
    expect(status, text).toBe(0);
    expect(logsIn(folder, ["n0"])).toEqual([expect.arrayContaining(["missed n1"])]);
  });
});
