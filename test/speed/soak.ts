/**
 * A long load on `adrift up`, while clients of all services come and go: `node test/speed/soak.ts --minutes 60`. Prints a
 * line of JSON each minute, to show that memory, disk space and latencies do not grow. `memoryMb` is resident, and `heapMb`
 * and `buffersMb` are live after a collection. With `--small`, boards collect garbage as with 512 MB.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { askBench } from "../../controller/bench/local/control-client.ts";
import { readPortAddresses, readUpFile, type UpFile } from "../../controller/bench/local/up-file.ts";
import { realTime, waitUntil } from "../../controller/bench/time.ts";
import { LoadProcess } from "../../controller/benchmark/load/load-process.ts";
import { keys, valueBytes } from "../../controller/benchmark/measure.ts";
import { visits } from "./visitors.ts";

const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "60" },
    "in-flight": { type: "string", default: "64" },
    small: { type: "boolean", default: false },
  },
});
const minutes = Number(values.minutes);
const inFlight = Number(values["in-flight"]);
if (!(minutes >= 1) || !(inFlight >= 1)) throw new Error("--minutes and --in-flight must be numbers, 1 or more.");

const patienceUs = 120_000_000;
const betweenVisitsUs = 100_000;

const folder = mkdtempSync(join(tmpdir(), "adrift-soak-"));
writeFileSync(join(folder, "bench.yaml"), "boards: 3\n");
const preloads = [
  `--import=${new URL("live-heap.mjs", import.meta.url)}`,
  // The boards then see the limit of a container.
  ...(values.small ? ["--import=data:text/javascript,process.constrainedMemory=()=>512e6"] : []),
];
const command = fileURLToPath(new URL("../../bin/adrift.mjs", import.meta.url));
const up = spawn(process.execPath, [command, "up", "--bench", "bench.yaml", "--data", "data"], {
  cwd: folder,
  env: { ...process.env, HEAP_FOLDER: folder, NODE_OPTIONS: [process.env["NODE_OPTIONS"], ...preloads].join(" ") },
  stdio: ["ignore", "ignore", "inherit"],
});
const ended = once(up, "exit");
let load: LoadProcess | undefined;
try {
  await waitUntil(() => readUpFile(folder) !== null || up.exitCode !== null, patienceUs, realTime);
  const bench = readUpFile(folder);
  if (bench === null) throw new Error("adrift up did not start.");
  const brokers = bench.brokers.map(({ url }) => url);
  load = await LoadProcess.start({ kind: "adrift", cluster: bench.cluster, brokers, inFlightMax: inFlight }, null);
  for (let minute = 1; minute <= minutes; minute += 1) {
    const [steady, visited] = await Promise.all([loadForAMinute(load), visitForAMinute(bench, minute)]);
    process.stdout.write(`${JSON.stringify({ minute, ...steady, ...visited, ...(await measureMemory(bench)) })}\n`);
  }
} finally {
  await load?.kill();
  up.kill("SIGINT");
  await ended;
  rmSync(folder, { recursive: true, force: true });
}

async function visitForAMinute({ cluster, brokers }: UpFile, minute: number) {
  const endUs = realTime.nowUs() + 60_000_000;
  let failedVisits = 0;
  const counts = Object.entries(visits).map(async ([protocol, visit]) => {
    const addresses = protocol === "mqtt" ? brokers.map(({ url }) => url) : [...readPortAddresses(folder, protocol)];
    let count = 0;
    for (; realTime.nowUs() < endUs; count += 1) {
      addresses.push(...addresses.splice(0, 1));
      await visit(`visit-${minute}-${count}`, addresses, cluster).catch((error: unknown) => {
        failedVisits += 1;
        process.stderr.write(`${protocol}: ${error}\n`);
      });
      await realTime.sleep(betweenVisitsUs);
    }
    return [protocol, count] as const;
  });
  return { visits: Object.fromEntries(await Promise.all(counts)), failedVisits };
}

async function measureMemory({ pid, control }: UpFile) {
  const reply = await askBench(control, { do: "state" });
  if (!reply.ok) throw new Error(reply.error);
  const broker = Number.parseInt(readdirSync(folder).find((name) => name.includes("broker")) ?? "", 10);
  const usages: [string, NodeJS.MemoryUsage][] = [];
  for (const each of [...reply.state.boards, { name: "broker", pid: broker }, { name: "up", pid }]) {
    if (each.pid === null) throw new Error(`${each.name} has ended.`);
    const file = join(folder, `${each.pid}.json`);
    process.kill(each.pid, "SIGUSR2");
    await waitUntil(() => existsSync(file), patienceUs, realTime);
    usages.push([each.name, JSON.parse(readFileSync(file, "utf8"))]);
    rmSync(file);
  }
  const sizes = (part: keyof NodeJS.MemoryUsage) =>
    Object.fromEntries(usages.map(([name, usage]) => [name, megabytes(usage[part])]));
  return { memoryMb: sizes("rss"), heapMb: sizes("heapUsed"), buffersMb: sizes("arrayBuffers") };
}

/** Mostly writes, since these could accumulate data. */
async function loadForAMinute(load: LoadProcess) {
  const writes = await load.run({ operation: "write", inFlight, durationMs: 50_000, keys, valueBytes });
  const reads = await load.run({ operation: "read", inFlight, durationMs: 10_000, keys, valueBytes });
  return {
    writesPerSecond: Math.round(writes.operations / 50),
    writeP50Ms: milliseconds(writes.p50Us),
    writeP99Ms: milliseconds(writes.p99Us),
    readsPerSecond: Math.round(reads.operations / 10),
    readP99Ms: milliseconds(reads.p99Us),
    failed: writes.failed + reads.failed,
    diskMb: megabytes(sizeBytes(folder)),
  };
}

/** The size of a folder. Files that a board removes meanwhile are ignored. */
function sizeBytes(path: string): number {
  try {
    const stats = lstatSync(path);
    if (!stats.isDirectory()) return stats.size;
    return readdirSync(path).reduce((sum, name) => sum + sizeBytes(join(path, name)), 0);
  } catch {
    return 0;
  }
}

function megabytes(bytes: number): number {
  return Math.round(bytes / 100_000) / 10;
}

function milliseconds(us: number | null): number | null {
  return us === null ? null : Math.round(us) / 1_000;
}
