/** Types the commands of the guide to many machines, with GNU parallel. */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { builtCommand } from "../controller/base/command.fixture.ts";
import { readDocument, root } from "./documents.ts";
import { temporaryFolder } from "./folders.fixture.ts";
import { lacks } from "./parts.fixture.ts";

const command = await builtCommand();
const [shards, merge, grade, joinGrades] =
  readDocument("docs/guide/many-machines.md").text.match(/(?<=^\$ ).*/gm) ?? [];

/** Returns a function that types a line in a new folder, and returns its output. */
function openTerminal() {
  const cwd = temporaryFolder();
  writeFileSync(
    join(cwd, "npx"),
    `#!/bin/sh\n[ "$1" = --no-install ] && shift\nshift\nexec "${process.execPath}" "${command}" "$@"\n`,
    { mode: 0o755 },
  );
  const env = { ...process.env, PATH: `${cwd}:${process.env["PATH"]}`, PARALLEL_HOME: cwd };
  return (line = "", expected = 0): string => {
    const { status, stdout, stderr } = spawnSync("bash", ["-ec", line], { cwd, env, encoding: "utf8" });
    expect(status, `${line}\n${stderr}`).toBe(expected);
    return stdout;
  };
}

describe.skipIf(lacks("parallel", "jq"))("with GNU parallel", () => {
  test("the merged shards give the report of one machine, except for its speed", () => {
    const type = openTerminal();
    const withoutSpeed = (json: string) => json.replaceAll(/"(wallSeconds|busySeconds|cores|speedup\w*)".*/g, "");
    type(shards);
    expect(type(merge)).toMatch(/^CLEAN {2}16 seeds, from 1 to 16\n/);
    expect(withoutSpeed(type(`${merge} --json`))).toBe(withoutSpeed(type("npx adrift fuzz --seeds 16 --json")));
  });

  test.skipIf(lacks("root", "unshare"))("the joined grades are those of one machine", () => {
    const type = openTerminal();
    for (const state of ["answer", "start"]) {
      type(
        `mkdir -p 'class/the ${state}'; cp -r '${root}docs/labs/01-two-threads/${state}' 'class/the ${state}/01-two-threads'`,
      );
    }
    type(grade, 1);
    const joined = JSON.parse(type(joinGrades));
    expect(joined.learners).toMatchObject([{ labs: [{ isPassed: true }] }, { labs: [{ isPassed: false }] }]);
    expect(joined).toEqual(JSON.parse(type("npx adrift lab --grade class/* --json", 1)));
  });
});
