/**
 * A long steady load: `npx tsx test/speed/soak.ts --minutes 60`. Prints a line of JSON each minute, to show that the
 * boards' memory, their disk space and the latencies do not grow. With `--small`, boards collect garbage as with 512 MB.
 */

import { lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { version } from "../../controller/base/version.ts";
import { startAdrift } from "../../controller/speed/adrift-cluster.ts";
import type { Contestant } from "../../controller/speed/contestant.ts";
import { keys, valueBytes } from "../../controller/speed/measure.ts";
import { residentBytes } from "../../controller/speed/memory.ts";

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

// The boards inherit this variable, and then see the limit of a container.
if (values.small) process.env["NODE_OPTIONS"] = "--import=data:text/javascript,process.constrainedMemory=()=>512e6";

const contestant = await startAdrift({
  version,
  layout: "one-broker",
  replication: "push",
  protocol: "mqtt",
  cables: false,
  historyFile: null,
  inFlightMax: inFlight,
});
try {
  for (let minute = 1; minute <= minutes; minute += 1) {
    process.stdout.write(`${JSON.stringify({ minute, ...(await soakForAMinute(contestant)) })}\n`);
  }
} finally {
  await contestant.close();
}

/** Mostly writes, since these could accumulate data. */
async function soakForAMinute({ load, members, folder }: Contestant) {
  const writes = await load.run({ operation: "write", inFlight, durationMs: 50_000, keys, valueBytes });
  const reads = await load.run({ operation: "read", inFlight, durationMs: 10_000, keys, valueBytes });
  const memoryMb = Array.from(members(), ([name, pid]) => [name, megabytes(residentBytes(pid) ?? 0)] as const);
  return {
    writesPerSecond: Math.round(writes.operations / 50),
    writeP50Ms: milliseconds(writes.p50Us),
    writeP99Ms: milliseconds(writes.p99Us),
    readsPerSecond: Math.round(reads.operations / 10),
    readP99Ms: milliseconds(reads.p99Us),
    failed: writes.failed + reads.failed,
    memoryMb: Object.fromEntries(memoryMb),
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
