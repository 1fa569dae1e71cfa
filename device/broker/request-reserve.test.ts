import { expect, test } from "vitest";
import { RequestReserve } from "./request-reserve.ts";

test("given a board that is behind, then a client has one small place until the board has caught up", () => {
  const reserve = new RequestReserve();
  expect([4_097, 4_096, 1].map((bytes) => reserve.take("eve", bytes))).toEqual([false, true, false]);
  expect(reserve.take("alice", 1)).toBe(true);
  reserve.caughtUp();
  expect(reserve.take("eve", 1)).toBe(true);
});

test("given many clients, then the reserve is bounded", () => {
  const reserve = new RequestReserve();
  expect(Array.from({ length: 100 }, (_, at) => reserve.take(`c${at}`, 1)).filter(Boolean)).toHaveLength(64);
});
