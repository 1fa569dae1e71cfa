import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test } from "vitest";
import { startBroker } from "../broker/embedded-broker.ts";
import { Connection } from "./connection.ts";
import { eventually } from "./test-client.fixture.ts";

setFlagsFromString("--expose-gc");

function liveBufferBytes(): number {
  // Buffers are freed only after the collection that finds them unused.
  runInNewContext("gc(); gc()");
  return process.memoryUsage().arrayBuffers;
}

test("given publications of a thousand lengths, then they retain few slabs of the buffer pool", async () => {
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, keys: null };
  const broker = await startBroker({ ...place, cluster: "c", boards: [] });
  onTestFinished(() => broker.close());
  const handlers = { up: () => undefined, down: () => undefined, message: () => undefined };
  const connection = new Connection({ url: `mqtt://127.0.0.1:${broker.port}`, name: "test", keys: null, handlers });
  onTestFinished(() => connection.destroy());
  await eventually(() => expect(connection.isUp).toBe(true));
  const before = liveBufferBytes();
  for (let length = 0; length < 1_000; length += 1) {
    expect(connection.publish("t", "x".repeat(length))).toBe("sent");
    // Other work of the process uses up the slab.
    for (let part = 0; part < 4; part += 1) Buffer.allocUnsafe(Buffer.poolSize / 4);
  }
  await new Promise<void>((resolve) => connection.confirm(resolve));
  expect(liveBufferBytes() - before).toBeLessThan(400 * Buffer.poolSize);
});
