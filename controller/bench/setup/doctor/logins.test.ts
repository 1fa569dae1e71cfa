import { expect, test } from "vitest";
import { CutterFailure } from "../../cutters/cutter.ts";
import { checkLogin } from "./logins.ts";

const name = "pi-1 (ssh 192.168.7.11)";

test.each([
  ["works", () => Promise.resolve({ status: 0, out: "", err: "" }), "ok", /SSH and sudo work/],
  [
    "lacks sudo",
    () => Promise.resolve({ status: 1, out: "", err: "sudo: a password is required\n" }),
    "wrong",
    /password.*deploy/,
  ],
  [
    "is refused",
    () => Promise.reject(new CutterFailure(`${name}: No server listens.`)),
    "wrong",
    /fails No server listens.*deploy/,
  ],
])("given a login that %s, then the finding says so", async (_, run, condition, words) => {
  const [finding] = await checkLogin("pi-1", { name, run });
  expect([finding?.condition, `${finding?.what} ${finding?.advice}`]).toEqual([
    condition,
    expect.stringMatching(words),
  ]);
});
