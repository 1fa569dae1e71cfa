import { expect, test } from "vitest";
import { withoutFetching } from "./invocation.ts";

test("a command for another place forbids npx to fetch a package", () => {
  expect(withoutFetching("npx adrift")).toBe("npx --no-install adrift");
  expect(withoutFetching("npx adrift lab 3")).toBe("npx --no-install adrift lab 3");
});

test.each(["adrift demo", "npx adrift-raft demo", "node bin/adrift.mjs demo"])("%s stays as it is", (command) => {
  expect(withoutFetching(command)).toBe(command);
});
