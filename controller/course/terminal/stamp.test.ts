import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { stampOf } from "./stamp.ts";

const folder = useTemporaryFolder();

test.each([
  ["raft.py", true],
  ["src/log.rs", true],
  ["__pycache__/adrift.pyc", false],
  [".raft.py.swp", false],
  ["answer/raft.py", false],
  ["n0.log", false],
  ["n0.json", false],
])("given a new file %s, then it counts as a save: %s", (name, counts) => {
  const before = stampOf(folder);
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), "1");
  expect(stampOf(folder) !== before).toBe(counts);
});
