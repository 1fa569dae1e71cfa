import { expect, test } from "vitest";
import { simpleConfiguration } from "../raft/index.ts";
import { checkNoSecondCluster } from "./index.ts";

const voters = ["a", "c", "e"];
const bench = { cluster: "rack", founders: ["d", "e"], absent: ["a", "b", "c"] };

test.each([
  ["a status", new Map([["e", { member: "e", voters }]]), []],
  ["a stored log", new Map(), [{ kind: "used", configuration: simpleConfiguration(voters) }]],
])("two silent boards of five are a possible second cluster, if %s names three voters", (_, statuses, directories) => {
  const check = (...without: string[]) => checkNoSecondCluster({ ...bench, statuses, without }, directories);
  expect(check("b")).toEqual({ kind: "possibleSecondCluster", unknown: ["a", "c"] });
  expect(check("a")).toBeNull();
});
