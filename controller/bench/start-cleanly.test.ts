import { expect, test } from "vitest";
import { startCleanly } from "./start-cleanly.ts";

test("given a step that cannot be undone, then the steps before it are undone nevertheless, and close reports the error", async () => {
  const undone: string[] = [];
  const bench = await startCleanly((atEnd) => {
    atEnd(async () => undone.push("first"));
    atEnd(() => Promise.reject(new Error("The broker is gone.")));
    atEnd(async () => undone.push("last"));
    return Promise.resolve({});
  });
  await expect(bench.close()).rejects.toThrow("The broker is gone.");
  expect(undone).toEqual(["last", "first"]);
});

test("given a start that fails, and a step that cannot be undone, then the error is that of the start", async () => {
  const start = startCleanly((atEnd) => {
    atEnd(() => Promise.reject(new Error("The broker is gone.")));
    return Promise.reject(new Error("No board started."));
  });
  await expect(start).rejects.toThrow("No board started.");
});
