import { expect, test } from "vitest";
import { memoryKibIn, memoryMibMax } from "./workspace.ts";

test("a program may use a third of a board's own memory, and 512 MiB on a machine that boards share", () => {
  const limits = [420, 7_800].map((mib) => [memoryMibMax(true, mib * 2 ** 20), memoryMibMax(false, mib * 2 ** 20)]);
  expect(limits).toEqual([
    [140, 512],
    [2_600, 512],
  ]);
});

test("memory that is swapped out counts, and mapped files do not", () => {
  expect(memoryKibIn("RssAnon:\t  100 kB\nRssFile:\t 9000 kB\nRssShmem:\t 20 kB\nVmSwap:\t 3000 kB\n")).toBe(3_120);
});
