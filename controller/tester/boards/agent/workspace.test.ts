import { expect, test } from "vitest";
import { memoryMibMax } from "./workspace.ts";

test("a program may use a third of a board's own memory, and 512 MiB on a machine that boards share", () => {
  const limits = [420, 7_800].map((mib) => [memoryMibMax(true, mib * 2 ** 20), memoryMibMax(false, mib * 2 ** 20)]);
  expect(limits).toEqual([
    [140, 512],
    [2_600, 512],
  ]);
});
