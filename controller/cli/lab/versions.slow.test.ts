import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { findLab } from "../../course/lab-folders.ts";
import { pathOf } from "../../course/syllabus/course.ts";
import { readCourse } from "../../course/syllabus/read-course.ts";

function createShell() {
  const shell = createTestShell();
  onTestFinished(shell.remove);
  return shell;
}

test("given a file that was deleted to start again, then the learner can go back, and forward again", async () => {
  const { adrift, folder } = createShell();
  const file = join(folder, "my-labs", "14-tell-everybody", "tell.ts");
  const lab = (...options: string[]) => adrift(["lab", "14", ...options]);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, "an evening of work");
  await lab("--once");
  rmSync(file);
  expect((await lab("--versions")).out).toMatch(/1 {2}.*1 line, before you started again/);
  writeFileSync(file, "a second try");
  await lab("--restore", "1");
  expect(readFileSync(file, "utf8")).toBe("an evening of work");
  await lab("--restore", "2");
  expect(readFileSync(file, "utf8")).toBe("a second try");
  expect(await lab("--restore", "9")).toMatchObject({ status: 64, err: expect.stringContaining("no version 9") });
});

test("given stories that were finished on the page, then the terminal marks them", async () => {
  const { adrift, folder } = createShell();
  const ids = pathOf(readCourse()).flatMap(({ story }) => (story === undefined ? [] : `story ${story}`));
  mkdirSync(join(folder, "my-labs", findLab("5").name), { recursive: true });
  writeFileSync(join(folder, "my-labs", ".finished-steps.txt"), ids.join("\r\n"));
  expect((await adrift(["lab"])).out).toContain("✓ watch");
});
