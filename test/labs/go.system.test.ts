/** The right and the wrong answers of labs 19 and 23 in Go, under whole stages. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createTestShell } from "../../controller/base/shell.fixture.ts";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { lacksRecentGo } from "../go.fixture.ts";

const { folder, adrift, remove } = createTestShell();
const lab = findLab("19");
const file = join(folder, "my-labs", lab.name, "raft.go");
const stageMsMax = 900_000;
afterAll(remove);

function runOf(source: string, options: string) {
  writeFileSync(file, source);
  return adrift(["test", "-w", "lin-kv", ...options.split(" "), "--", file]);
}

describe.skipIf(lacksRecentGo())("labs 19 and 23 in Go", { timeout: stageMsMax }, () => {
  beforeAll(() => adrift(["lab", "19", "--language", "go"]), stageMsMax);

  const stages = [lab, findLab("23")].flatMap((each) =>
    each.checks.map(({ name, stage }) => ({ name, source: readProgram(each, `${stage?.answer}/raft.go`) })),
  );
  test.each(stages)("the model's code for the stage $name passes it", async ({ name, source }) => {
    const { status, out, err } = await runOf(source, `--stage ${name}`);
    expect(status, out + err).toBe(0);
  });

  const mistakes = readdirSync(join(lab.path, "wrong-go")).map((name) => {
    const patch = readFileSync(join(lab.path, "wrong-go", name), "utf8");
    const [, stage = "", says = ""] = /^# fails: raft-(\S+), says: (.+)$/m.exec(patch) ?? [];
    return { name, stage, says };
  });
  test.each(mistakes)("the mistake $name fails the stage $stage", async ({ name, stage, says }) => {
    const { status, out, err } = await runOf(readProgram(lab, `wrong-go/${name}`), `--stage ${stage}`);
    expect((out + err).replaceAll(/\s+/g, " ").toLowerCase()).toContain(says.toLowerCase());
    expect(status).toBe(1);
  });

  test("the answer runs on boards", async () => {
    const { status, out, err } = await runOf(
      readProgram(lab, "answer/raft.go"),
      "--bench local --node-count 3 --time-limit 5",
    );
    expect(status, out + err).toBe(0);
  });
});
