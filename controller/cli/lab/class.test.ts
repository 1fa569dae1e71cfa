import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { readLabs } from "../../labs/lab-folders.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

test("given a wrong folder among those of a class, then the error comes before any lab is graded", async () => {
  mkdirSync(join(folder, "ada", readLabs()[0]?.name ?? ""), { recursive: true });
  mkdirSync(join(folder, "empty"));
  for (const [wrong, message] of [
    ["adda", /adda is not a folder\.\n$/],
    ["empty", /^empty contains no labs/],
  ] as const) {
    const { status, out, err } = await adrift(["lab", "--grade", "ada", wrong]);
    expect([status, out, err]).toEqual([64, "", expect.stringMatching(message)]);
  }
});
