import { type ChildProcess, execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { temporaryFolder, useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { runAdriftSync, startAdrift } from "../../base/adrift-process.fixture.ts";
import { reservePort } from "../../base/ports.ts";
import { askBench } from "../../bench/local/control-client.ts";
import { readUpFile, type UpFile, upFilePath, type WrittenUpFile } from "../../bench/local/up-file.ts";

const patience = { timeout: 60_000, interval: 20 };

// Every bench that starts removes dead benches from its temporary folder, also those of other tests.
const temporary = useTemporaryFolder();
vi.stubEnv("TMPDIR", temporary);

let folder: string;
let running: ChildProcess | null = null;
beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(async () => {
  const pids = running?.pid === undefined ? [] : childrenOf(running.pid);
  running?.kill("SIGKILL");
  running = null;
  // The boards write to the folder until they notice that their controller is gone.
  await vi.waitUntil(() => pids.every((pid) => !existsSync(`/proc/${pid}`)), patience);
});

type Up = {
  readonly file: UpFile;
  readonly child: ChildProcess;
  readonly ended: Promise<number | null>;
  out(): string;
};

async function up(...args: readonly string[]): Promise<Up> {
  const { child, ended, output } = startAdrift(["up", "--port", String(await reservePort()), ...args], { cwd: folder });
  running = child;
  const file = await vi.waitUntil(() => {
    if (child.exitCode !== null) throw new Error(`adrift up ended: ${output()}`);
    return readUpFile(folder);
  }, patience);
  return { file, child, ended: ended.then(({ status }) => status), out: output };
}

function adrift(...args: readonly string[]): string {
  const { status, stdout, stderr } = runAdriftSync(args, { cwd: folder });
  expect(status, stderr).toBe(0);
  return stdout;
}

/** Every process that the controller has started. */
function childrenOf(pid: number): readonly number[] {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return pids.filter((name) => parentOf(name) === pid).map(Number);
}

function parentOf(pid: string): number | null {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    return Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[1]);
  } catch {
    return null;
  }
}

async function expectNothingLeft({ file }: Up, pids: readonly number[]): Promise<void> {
  await vi.waitUntil(() => pids.every((pid) => !existsSync(`/proc/${pid}`)), patience);
  expect({ control: existsSync(dirname(file.control)), inFolder: readdirSync(folder) }).toEqual({
    control: false,
    inFolder: [],
  });
}

async function pauseOneBoard({ file }: Up): Promise<void> {
  const reply = await askBench(file.control, { do: "state" });
  const board = reply.ok ? reply.state.boards[0] : undefined;
  process.kill(board?.pid ?? Number.NaN, "SIGSTOP");
}

describe.skipIf(process.platform !== "linux")("adrift up", () => {
  test("given kill -9, then no process or file is left, not even a paused board", async () => {
    const started = await up();
    const pids = childrenOf(started.file.pid);
    expect(pids.length).toBeGreaterThanOrEqual(7);
    await pauseOneBoard(started);
    adrift("cut", "pi-2");
    started.child.kill("SIGKILL");
    await started.ended;
    await expectNothingLeft(started, pids);
  });

  test("given a restart with data, then the boards name the services' targets, but not without a majority", async () => {
    writeFileSync(join(folder, "bench.yaml"), "boards: 3\ntiming: sd-card\n");
    const options = ["--bench", "bench.yaml", "--data", "data"];
    const first = await up(...options);
    await vi.waitFor(() => adrift("topics", "create", "orders"), patience);
    first.child.kill("SIGINT");
    await first.ended;
    const { file } = await up(...options);
    const cut = (...names: string[]) => askBench(file.control, { do: "cut", names, from: null, leaseMs: 600_000 });
    // The targets are refused until the boards have elected a leader.
    await expect
      .poll(() => cut("partition-leader", "partition-follower"), patience)
      .toMatchObject({ result: { cables: { length: 2 } } });
    expect(await cut("cache-leader")).toMatchObject({
      error: expect.stringContaining("needs a leader with a majority"),
    });
  });

  test("given kill -9 of adrift up and of its cleanup process, then the next one removes the leftovers", async () => {
    const first = await up();
    const pids = childrenOf(first.file.pid);
    await pauseOneBoard(first);
    const cleanup = pids.find((pid) => readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("cleanup-process-entry"));
    process.kill(cleanup ?? Number.NaN, "SIGKILL");
    first.child.kill("SIGKILL");
    await first.ended;
    const isLeft = () => pids.filter((pid) => existsSync(`/proc/${pid}`)).length;
    await vi.waitUntil(() => isLeft() === 1, patience);
    const { control } = first.file;
    rmSync(join(folder, ".adrift"), { recursive: true });
    const second = await up();
    expect(existsSync(dirname(control))).toBe(false);
    await vi.waitUntil(() => isLeft() === 0, patience);
    second.child.kill("SIGINT");
    await second.ended;
  });

  test("given Ctrl-C, then it exits with status 0, and nothing is left", async () => {
    const started = await up();
    const pids = childrenOf(started.file.pid);
    await pauseOneBoard(started);
    started.child.kill("SIGINT");
    expect(await started.ended).toBe(0);
    expect(started.out()).toContain("All processes have ended.");
    await expectNothingLeft(started, pids);
  });

  test("given --data, then written values are there the next time", async () => {
    const first = await up("--bench", "three-boards", "--data", "kept");
    adrift("put", "x", "1", "--timeout", "60s");
    first.child.kill("SIGINT");
    expect(await first.ended).toBe(0);
    const second = await up("--bench", "three-boards", "--data", "kept");
    expect(adrift("get", "x", "--timeout", "60s").trim()).toBe("1");
    second.child.kill("SIGINT");
    await second.ended;
    const kept = readdirSync(join(folder, "kept")).filter((name) => !name.startsWith("."));
    expect(kept.sort()).toEqual(["bench.json", "lock", "logs", "pi-1", "pi-2", "pi-3"]);
  });

  test("given that a board's folder is lost and a board is added, then both join the cluster", async () => {
    const describe = (boards: number) => writeFileSync(join(folder, "bench.yaml"), `name: table\nboards: ${boards}\n`);
    describe(3);
    const first = await up("--data", "kept");
    adrift("put", "x", "1", "--timeout", "60s");
    first.child.kill("SIGINT");
    expect(await first.ended).toBe(0);
    rmSync(join(folder, "kept", "pi-2"), { recursive: true });
    describe(4);
    const second = await up("--data", "kept");
    await vi.waitUntil(() => second.out().includes(" leads, in term "), patience);
    expect(second.out()).toContain("pi-2 has an empty disk");
    expect(second.out()).toContain("pi-4 was not an initial member of the cluster");
    expect(adrift("get", "x", "--timeout", "60s").trim()).toBe("1");
    // Both are voters, with new identities.
    await vi.waitUntil(
      () => /"voters": \[[^\]]*"pi-2\.\w+"[^\]]*"pi-4\.\w+"/.test(adrift("status", "--json")),
      patience,
    );
    second.child.kill("SIGINT");
    expect(await second.ended).toBe(0);
    describe(3);
    const third = runAdriftSync(["up", "--data", "kept"], { cwd: folder });
    expect(third).toMatchObject({ status: 64, stdout: "" });
    expect(third.stderr).toMatch(/has no pi-4\. Nothing was changed.*members remove pi-4/);
  });

  test("given that up.json cannot be written, then it fails with that error, and nothing is left", () => {
    writeFileSync(join(folder, ".adrift"), "a file");
    const ended = runAdriftSync(["up"], { cwd: folder, timeout: 30_000 });
    expect(ended).toMatchObject({ status: 64, stdout: "" });
    expect(ended.stderr).toMatch(/^Other commands find the bench by .*up\.json, which cannot be written/);
  });

  test("prints the leader and the cuts, and runs only once in a folder", async () => {
    const started = await up("--bench", "two-switches");
    await vi.waitUntil(() => started.out().includes(" leads, in term "), patience);
    const { protocols }: WrittenUpFile = JSON.parse(readFileSync(upFilePath(folder), "utf8"));
    const addresses = protocols["zookeeper"]?.map(({ address }) => address) ?? [];
    expect(addresses).toHaveLength(5);
    expect(started.out()).toContain(`ZooKeeper clients, each behind its own cable:\n  ${addresses.join(",")}\n`);
    expect(adrift("partition", "pi-1,pi-2 | pi-3,pi-4,pi-5", "--for", "30s")).toBe(
      "Cut for 30s: trunk.\nGroups now: pi-1, pi-2 | pi-3, pi-4, pi-5\n",
    );
    expect(JSON.parse(adrift("heal", "--json"))).toMatchObject({ cables: ["trunk"], cuts: [] });
    adrift("cut", "pi-3", "--from", "pi-3", "--for", "200ms");
    await vi.waitUntil(() => started.out().includes("its lease expired"), patience);
    expect(started.out()).toContain("the cable trunk is cut, for 30s");
    expect(started.out()).toContain("the cable pi-3 loses data from pi-3, for 200ms");
    const second = runAdriftSync(["up"], { cwd: folder });
    expect(second).toMatchObject({ status: 64, stdout: "" });
    expect(second.stderr).toContain("two-switches already runs in");
  });

  test.skipIf(lacks("mosquitto_sub"))(
    "given a stock MQTT client, then it receives the boards' statuses (mosquitto_sub)",
    async () => {
      const { file } = await up();
      const { hostname, port } = new URL(file.brokers[0]?.url ?? "");
      const topic = "adrift/five-boards/board/+/status";
      const args = ["-h", hostname, "-p", port, "-t", topic, "-v", "-C", "5", "-W", "30"];
      const lines = execFileSync("mosquitto_sub", args, { encoding: "utf8" }).trim().split("\n");
      for (const line of lines) expect(line).toMatch(/^adrift\/five-boards\/board\/pi-\d\/status \{/);
    },
  );
});

test("given a stored cluster, then it shrinks only by adrift members, and keeps the data of removed boards", async () => {
  const benchOf = (boards: number) =>
    writeFileSync(join(folder, "bench.yaml"), `name: lab\nboards: ${boards}\ntiming: sd-card\n`);
  const change = (...words: readonly string[]) => adrift("members", ...words, "--yes", "--timeout", "1m");
  const refusal = (...words: readonly string[]) =>
    runAdriftSync(["up", "--data", "data", ...words], { cwd: folder, timeout: patience.timeout }).stderr;
  benchOf(4);
  const first = await up("--data", "data");
  await expect.poll(() => adrift("members").match(/follows/g)).toHaveLength(3);
  change("remove", "pi-3", "pi-4");
  first.child.kill("SIGINT");
  await first.ended;

  benchOf(3);
  expect(refusal("--rejoin", "pi-1")).toContain("no majority");
  const second = await up("--data", "data");
  await expect.poll(second.out).toContain("pi-4 was removed from the cluster: its data is now in");
  expect(readdirSync(join(folder, "data/set-aside"), { recursive: true }).join()).toContain(join("pi-4/log/boot"));
  await expect.poll(() => adrift("members")).toMatch(/follows.*takes no part/s);
  change("add", "pi-3");
  second.child.kill("SIGINT");
  await second.ended;

  benchOf(2);
  expect(refusal()).toContain("members remove pi-3");
});
