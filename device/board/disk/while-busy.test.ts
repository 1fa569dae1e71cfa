import { afterEach, expect, test, vi } from "vitest";
import { retryWhileBusySync } from "./while-busy.mjs";

afterEach(() => vi.restoreAllMocks());

function renameThatFails(code: string, forMs: number): () => string {
  let waitedMs = 0;
  vi.spyOn(Atomics, "wait").mockImplementation((_array, _index, _value, ms = 0) => {
    waitedMs += ms;
    return "timed-out";
  });
  return () => {
    if (waitedMs < forMs) throw Object.assign(new Error(code), { code });
    return "renamed";
  };
}

test.each(["EPERM", "EACCES", "EBUSY"])("a rename that fails with %s is repeated for three seconds", (code) => {
  expect(retryWhileBusySync(renameThatFails(code, 3_000))).toBe("renamed");
  expect(() => retryWhileBusySync(renameThatFails(code, 4_000))).toThrow(code);
});

test("another error is thrown at once", () => {
  expect(() => retryWhileBusySync(renameThatFails("ENOSPC", 1))).toThrow("ENOSPC");
});
