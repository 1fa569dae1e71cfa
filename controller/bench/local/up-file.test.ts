import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { upFilePath, writeUpFile } from "./up-file.ts";

/** Reads the file as soon as it exists. */
const poller = `
  const { existsSync, readFileSync } = process.getBuiltinModule("node:fs");
  const { parentPort, workerData: path } = process.getBuiltinModule("node:worker_threads");
  parentPort.postMessage("polling");
  while (!existsSync(path));
  parentPort.postMessage(readFileSync(path, "utf8").length);
`;

test("a command that waits for up.json finds it whole", async () => {
  const folder = temporaryFolder();
  const worker = new Worker(poller, { eval: true, workerData: upFilePath(folder), execArgv: [] });
  onTestFinished(async () => {
    await worker.terminate();
  });
  await once(worker, "message");
  // A long file takes long enough to write for the reader to see a part of it.
  const bench = "b".repeat(5_000_000);
  const content = {
    format: 1,
    pid: 1,
    bench,
    cluster: "c",
    brokers: [],
    keys: null,
    control: "",
    protocols: {},
  } as const;
  const read = once(worker, "message");
  await writeUpFile(folder, content);
  expect(await read).toEqual([JSON.stringify(content, null, 2).length + 1]);
});
