import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeFolder } from "./folder.ts";

test("given callers that need the same missing parent at about the same time, then each gets its folder", async () => {
  const root = mkdtempSync(join(tmpdir(), "adrift-folder-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [first, parent] = [makeFolder(join(root, "parent", "a")), makeFolder(join(root, "parent"))];

  await Promise.all([first, parent, makeFolder(join(root, "parent", "b"))]);

  expect(readdirSync(join(root, "parent")).sort()).toEqual(["a", "b"]);
});
