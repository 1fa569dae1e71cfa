import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { thisProcess } from "../../../device/board/disk/process-identity.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { recordIn, sweepStaleBenches } from "./stale-benches.ts";

let parent: string;
beforeEach(() => {
  parent = temporaryFolder();
});

const longGone = { ticks: "1", machineStart: "another start of this machine" };

function runFolder(name: string, content: unknown): string {
  const folder = join(parent, name);
  mkdirSync(join(folder, "boards"), { recursive: true });
  writeFileSync(recordIn(folder), JSON.stringify(content));
  return folder;
}

test("given folders of benches, then it removes those whose process has ended, and kills no other process", async () => {
  const alive = await thisProcess();
  const stale = runFolder("adrift-stale1", {
    owner: { pid: process.pid, start: longGone },
    // Process ids that now belong to another process: this one.
    processes: [
      { pid: process.pid, start: longGone },
      { pid: process.pid, start: null },
    ],
  });
  const kept = [
    runFolder("adrift-alive1", { owner: alive, processes: [] }),
    runFolder("adrift-other1", { owner: "nobody" }),
    runFolder("others-stale", { owner: { pid: process.pid, start: longGone }, processes: [] }),
  ];
  await sweepStaleBenches(parent);
  expect([stale, ...kept].map((folder) => existsSync(folder))).toEqual([false, true, true, true]);
});
