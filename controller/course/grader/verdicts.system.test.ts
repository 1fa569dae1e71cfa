/** A grade depends on its submission alone. */

import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { whyUnconfined } from "../judge/confinement.ts";
import { findLab } from "../lab-folders.ts";
import { readProgram } from "../lab-programs.ts";
import type { Verdict } from "./grades.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const lab = findLab("8");
const answer = readProgram(lab, `answer/${lab.file}`);
const answerPath = join(lab.path, "answer", lab.file);

function pathOf(learner: string, file = join(lab.name, lab.file)): string {
  const path = join(folder, learner, "my-labs", file);
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

async function reasonsOf(...learners: readonly string[]) {
  const { out } = await adrift(["lab", "--yes", "--json", "--grade", ...learners]);
  return JSON.parse(out).learners.map(({ labs }: { labs: readonly Verdict[] }) => labs[0]?.reason);
}

test("given submissions that loop or use foreign files, then only they fail", async () => {
  writeFileSync(pathOf("loop"), "for (;;);");
  writeFileSync(pathOf("import"), `export * from ${JSON.stringify(answerPath)};`);
  symlinkSync(answerPath, pathOf("link", join(lab.name, "parts", "link.ts")));
  writeFileSync(pathOf("link"), 'export * from "./parts/link.ts";');
  writeFileSync(pathOf("right", "shared.ts"), "Object.prototype.clone = function () {};");
  writeFileSync(pathOf("right"), `import "../shared.ts";\n${answer}`);
  expect(await reasonsOf("loop", "import", "link", "right")).toEqual([
    expect.stringContaining("Does this loop end?"),
    expect.stringContaining("outside my-labs"),
    expect.stringContaining("outside my-labs"),
    null,
  ]);
});

// Where the sandbox should work, a broken one must fail these tests.
const mustConfine = whyUnconfined(folder, { shown: [], hidden: [] }) === null || !lacks("root", "unshare");

test.runIf(mustConfine)("a command sees neither the teacher's files nor the environment", async () => {
  const notes = join(folder, "notes.txt");
  writeFileSync(notes, "private");
  const script = `echo "saw [$(cat "$0" "/proc/1/root$0" "$1"; echo changed >"$0")$VITEST]" >&2; exit 1`;
  writeFileSync(
    pathOf("command", join(findLab("19").name, "command.json")),
    JSON.stringify(["sh", "-c", script, notes, answerPath]),
  );
  expect(await reasonsOf("command")).toEqual([expect.stringContaining("saw []")]);
  expect(readFileSync(notes, "utf8")).toBe("private");
});

test.runIf(mustConfine)("a program with too large files fails, and the learner's next lab still passes", async () => {
  const command = ["sh", "-c", "truncate -s 300M a b; cat >/dev/null"];
  writeFileSync(pathOf("large", join(findLab("19").name, "command.json")), JSON.stringify(command));
  const next = findLab("20");
  cpSync(join(next.path, "answer"), pathOf("large", next.name), { recursive: true });
  const { out } = await adrift(["lab", "--grade", "large"]);
  expect(out).toMatch(/✗ 19 .*512 MiB.*\n *✓ 20/);
});
