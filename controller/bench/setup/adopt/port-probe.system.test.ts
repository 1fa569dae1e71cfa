import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../../../device/mqtt/free-port.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { dialFromHere, listenOn } from "./port-probe.ts";

const host = "127.0.0.1";
const run = async ([file, ...words]) => (await promisify(execFile)(file, words)).stdout;

test.skipIf(lacks("perl"))("given a board that stops during the trials, then the listener takes its port", async () => {
  const port = await freePort();
  const board = createServer().listen(port, host);
  await once(board, "listening");
  onTestFinished(await listenOn(run, [host], [port]));
  await once(board.close(), "close");
  await expect.poll(() => dialFromHere({ host, port })).toMatchObject({ isOpen: true });
});
