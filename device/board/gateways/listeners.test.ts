import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { Listeners } from "./listeners.ts";

test("given a closed port that another program takes, then it warns, and listens again when the port is free", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const warnings: string[] = [];
  const listeners = new Listeners((_, { reason }) => warnings.push(reason));
  onTestFinished(() => listeners.setOpen(false));
  await listeners.setOpen(false);
  const server = createServer();
  const port = await listeners.add(server, "127.0.0.1", 0);

  const other = createServer().listen(port, "127.0.0.1");
  await once(other, "listening");
  await listeners.setOpen(true);
  expect(warnings).toEqual([expect.stringContaining("EADDRINUSE")]);

  other.close();
  vi.runOnlyPendingTimers();
  await once(server, "listening");
  expect(server.address()).toMatchObject({ port });
});
