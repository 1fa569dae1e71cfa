import { expect, test } from "vitest";
import { GatewayOutbox } from "./gateway-outbox.ts";

test("given a connection that is slow to send, then large messages wait their turn, in order", async () => {
  const connection = { isUp: true, waitingBytes: 0 };
  const outbox = new GatewayOutbox(connection);
  const published: number[] = [];
  for (const number of [1, 2, 3]) {
    outbox.add(256 * 1_024, () => {
      published.push(number);
      connection.waitingBytes += 256 * 1_024;
    });
  }
  await expect.poll(() => published).toEqual([1]);
  connection.waitingBytes = 0;
  await expect.poll(() => published).toEqual([1, 2]);
  expect(outbox.add(8 * 1_024 * 1_024, () => published.push(4))).toBe(false);
  connection.isUp = false;
  await expect.poll(() => published).toEqual([1, 2, 3]);
});
