import { expect, test } from "vitest";
import { PingPatience } from "./ping-patience.ts";

test("given an overdue ping, then the connection counts as moving only while bytes arrive", () => {
  const socket = { bytesRead: 50, bytesWritten: 100 };
  const patience = new PingPatience(socket);
  patience.pinged(0);
  socket.bytesRead += 1;
  expect([patience.isMoving(500), patience.isMoving(1_000)]).toEqual([true, false]);
});

test.each([
  [1_000_000, 800],
  [100_000_000, 1_500],
])("given %i bytes ahead of a ping, then it gets %i ms", (bytesWritten, ms) => {
  const patience = new PingPatience({ bytesRead: 0, bytesWritten });
  patience.pinged(0);
  expect([patience.isMoving(ms - 1), patience.isMoving(ms)]).toEqual([true, false]);
});
