import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { lockDataFolder } from "./processes.ts";

const checkout = useTemporaryFolder();

test("given a data folder inside a checkout, then git ignores its files", async () => {
  execFileSync("git", ["init", "--quiet"], { cwd: checkout });
  const folder = join(checkout, "mydata");
  const lock = await lockDataFolder(folder);
  writeFileSync(join(folder, "stored.json"), "{}");
  expect(execFileSync("git", ["status", "--porcelain"], { cwd: checkout, encoding: "utf8" })).toBe("");
  await lock.release();
});

test("given a folder that is not empty, then no .gitignore is added", async () => {
  const folder = join(checkout, "used");
  mkdirSync(folder);
  writeFileSync(join(folder, "notes"), "");
  const lock = await lockDataFolder(folder);
  expect(readdirSync(folder)).not.toContain(".gitignore");
  await lock.release();
});
