/** Kills a process that writes a log, many times at random moments. No acknowledged write may be lost. */

import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { boot, snapshotAt } from "../../storage/storage.fixture.ts";
import type { Recovered } from "../../storage/storage.ts";
import { openDataFolder, provision } from "./data-folder.ts";
import { openFileDisk } from "./file-disk.ts";
import { openReadyLog } from "./folder.fixture.ts";
import { entryAt, segmentBytesMax, voteIn } from "./written.fixture.ts";

const boards = ["one", "another"];
const killsEach = 75;
const folder = useTemporaryFolder();
const writer = join(folder, "writer.mjs");
const children = new Set<ChildProcess>();
let running: Promise<readonly PromiseSettledResult<void>[]> = Promise.resolve([]);
let isOver = false;

beforeAll(async () => {
  await build({
    entryPoints: [fileURLToPath(new URL("writer.fixture.ts", import.meta.url))],
    outfile: writer,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node20",
  });
});
afterEach(async () => {
  isOver = true;
  for (const child of children) child.kill("SIGKILL");
  await running;
});

describe("a process is killed while it writes its log", () => {
  test(`given two boards that are killed ${killsEach} times each, then no acknowledged entry or vote is lost`, async () => {
    running = Promise.allSettled(boards.map((board) => killRepeatedly(join(folder, board))));
    for (const result of await running) if (result.status === "rejected") throw result.reason;
  });
});

async function killRepeatedly(data: string): Promise<void> {
  await provision(data, boot);
  const known = { lastIndex: 0, term: 0, boot: 0 };
  let acknowledgements = 0;
  for (let run = 0; run < killsEach && !isOver; run += 1) {
    const lines = await runAndKill(data, run);
    for (const line of lines.filter((line) => line !== "ready")) {
      const [lastIndex = 0, term = 0] = line.split(" ").map(Number);
      known.lastIndex = Math.max(known.lastIndex, lastIndex);
      known.term = Math.max(known.term, term);
      acknowledgements += 1;
    }
    const { recovered, bootNumber } = await reopen(data);
    const { hardState, entries, snapshot } = recovered;
    expect(bootNumber).toBeGreaterThan(known.boot);
    expect(hardState.term).toBeGreaterThanOrEqual(known.term);
    expect(hardState.votedFor).toBe(hardState.term === 0 ? null : voteIn(hardState.term));
    expect(lastIndexOf(recovered)).toBeGreaterThanOrEqual(known.lastIndex);
    for (const entry of entries) expect(entry).toEqual(entryAt(entry.index, entry.term));
    if (snapshot !== null) expect(snapshot).toEqual(snapshotAt(snapshot.index, snapshot.term));
    known.lastIndex = lastIndexOf(recovered);
    known.term = hardState.term;
    known.boot = bootNumber;
  }
  expect(acknowledgements).toBeGreaterThan(killsEach);
}

/** Starts the writer, kills it at a random moment during its start or its writes, and returns its output's lines. */
async function runAndKill(data: string, run: number): Promise<string[]> {
  const process = spawn("node", [writer, data], { stdio: ["ignore", "pipe", "pipe"] });
  children.add(process);
  let output = "";
  let errors = "";
  const kill = (): boolean => process.kill("SIGKILL");
  // Counted in saves, because a busy machine may complete none in a limited time.
  const savesMin = Math.random() * 100;
  if (run % 4 === 0) setTimeout(kill, 20 + Math.random() * 60);
  process.stdout.on("data", (text: Buffer) => {
    output += text.toString();
    if (run % 4 !== 0 && output.split("\n").length > savesMin) kill();
  });
  process.stderr.on("data", (text: Buffer) => {
    errors += text.toString();
  });
  await new Promise((resolve) => process.once("close", resolve));
  children.delete(process);
  expect(errors).toBe("");
  expect(process.signalCode).toBe("SIGKILL");
  // The last line may be incomplete.
  return output.split("\n").slice(0, -1);
}

async function reopen(data: string): Promise<{ recovered: Recovered; bootNumber: number }> {
  const opened = await openDataFolder(data);
  const disk = await openFileDisk(opened.logFolder);
  try {
    const { recovered } = await openReadyLog(disk, { segmentBytesMax });
    return { recovered, bootNumber: opened.boot };
  } finally {
    await disk.close();
    await opened.close();
  }
}

function lastIndexOf({ entries, snapshot }: Recovered): number {
  return entries.at(-1)?.index ?? snapshot?.index ?? 0;
}
