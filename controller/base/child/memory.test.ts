import { expect, test } from "vitest";
import { memoryKibIn } from "./memory.ts";

test("memory that is swapped out counts, and mapped files do not", () => {
  expect(memoryKibIn("RssAnon:\t  100 kB\nRssFile:\t 9000 kB\nRssShmem:\t 20 kB\nVmSwap:\t 3000 kB\n")).toBe(3_120);
});
