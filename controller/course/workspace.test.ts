import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { findLab } from "./lab-folders.ts";
import { Workspace } from "./workspace.ts";

const lab = findLab("14");

function prepared(): Workspace {
  const workspace = new Workspace(lab, join(temporaryFolder(), lab.name));
  workspace.prepare();
  return workspace;
}

test.each([
  ["prediction: b", "b"],
  ["Prediction: B\r\n", "b"],
  ["  prediction\u00a0:\u00a0“b”", "b"],
  ["prediction:(b) because of the cut", "b"],
  ["prediction: both", null],
  ["# prediction: b\nprediction:\n", null],
])("%j in answers.yaml, saved as UTF-16, is the prediction %s", (text, prediction) => {
  const workspace = prepared();
  writeFileSync(join(workspace.path, "answers.yaml"), `\ufeff${text}`, "utf16le");
  expect(workspace.prediction).toBe(prediction);
});

test("code that is saved as UTF-16 gives the same program", async () => {
  const workspace = prepared();
  const before = await workspace.bundle();
  const file = join(workspace.path, lab.file);
  writeFileSync(file, `\ufeff${readFileSync(file, "utf8")}`, "utf16le");
  expect(before).toHaveProperty("code");
  expect(await workspace.bundle()).toEqual(before);
});
