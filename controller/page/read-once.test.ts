import { expect, test, vi } from "vitest";
import { readOnce } from "./read-once.ts";

test("a failed read is retried, and all later callers share its result", async () => {
  const read = vi.fn(() => Promise.resolve("files")).mockRejectedValueOnce(new Error("The disk is full."));
  const cached = readOnce(read);
  await expect(cached()).rejects.toThrow("The disk is full.");
  expect(await Promise.all([cached(), cached()])).toEqual(["files", "files"]);
  expect(read).toHaveBeenCalledTimes(2);
});
