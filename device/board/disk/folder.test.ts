import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { makeFolder } from "./folder.ts";

test("given callers that need the same missing parent at about the same time, then each gets its folder", async () => {
  const root = temporaryFolder();
  const [first, parent] = [makeFolder(join(root, "parent", "a")), makeFolder(join(root, "parent"))];

  await Promise.all([first, parent, makeFolder(join(root, "parent", "b"))]);

  expect(readdirSync(join(root, "parent")).sort()).toEqual(["a", "b"]);
});
