import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, test } from "vitest";
import { folderOf, modules } from "../scripts/lint/modules.ts";
import { temporaryFolder } from "./folders.fixture.ts";
import { groups } from "./groups.ts";
import { lacks } from "./parts.fixture.ts";

const output = (program: string, ...args: string[]) => execFileSync(program, args, { encoding: "utf8" }).trim();

/** Runs shell code that has the functions and lists of both scripts. */
const withParts = (code: string) =>
  spawnSync("bash", ["-c", `set -uo pipefail; source .ci/parts.sh; ${code}`], { encoding: "utf8" });

/** The files that Vitest finds with these options. */
function filesOf(...options: string[]): string[] {
  const listed = JSON.parse(output("npx", "vitest", "list", "--filesOnly", ...options, "--json"));
  return listed.map(({ file }) => relative(".", file));
}

describe.skipIf(lacks("bash", "git", "dpkg-query"))("the scripts in .ci", () => {
  test("every test file is in the gate or in the rest, and no system test runs in two groups", () => {
    const parts = output(".ci/full", "--list").split("\n");
    const projects = groups.filter(({ name }) => parts.includes(name)).map(({ name }) => `--project=${name}`);
    const system = filesOf("--config=vitest.system.config.ts", ...projects);
    const run = new Set([...filesOf("--project=quick", "--project=slow"), ...system]);
    const written = output("git", "ls-files", "--cached", "--others", "--exclude-standard", "*.test.*", "*.spec.*");
    expect(written.split("\n").filter((path) => existsSync(path) && !run.has(path))).toEqual([]);
    expect(system.filter((path, at) => system.indexOf(path) !== at)).toEqual([]);
  });

  test("the gate has the quick and slow tests and all its groups, and no file has left them by a change of its name", () => {
    const own = groups.filter(({ name }) => name.startsWith("gate-"));
    const parts = withParts(`echo -n "\${gate[*]}"`).stdout.split(" ");
    expect(parts).toEqual(expect.arrayContaining(["static", "quick", "slow", ...own.map(({ name }) => name)]));
    expect(own.flatMap(({ files }) => files).filter((path) => !existsSync(path))).toEqual([]);
  });

  test("every module has quick tests", () => {
    const tested = filesOf("--project=quick").map((path) => folderOf(modules, path));
    expect(Object.keys(modules).filter((module) => !tested.includes(module))).toEqual([]);
  });

  test.each([
    ["check true", 0, "1 passed, 0 failed"],
    ["check false; check true", 1, "FAILED: false\n1 passed, 1 failed"],
    ["tests false", 1, "FAILED: false\n0 passed, 1 failed"],
    ["prepare false; check true", 1, "0 passed, 1 failed"],
    ["tests sh -c 'echo REPEATED: a stall'", 0, "summary\nREPEATED: a stall\n0 passed, 0 failed"],
  ])("given `%s`, then the status is %i, and the summary says why", (code, status, end) => {
    expect(withParts(`${code}; print_result`)).toMatchObject({ status, stdout: expect.stringMatching(`${end}\n$`) });
  });

  test("given failing and passing tests, then the summary counts them, and names each failure and the slowest files", () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, "a.test.js"), 'test("right", () => {}); test.skip("left out", () => {});');
    writeFileSync(join(folder, "b.test.js"), 'test("wrong", () => { throw new Error("two\\nPASSED"); });');
    const { status, stdout } = withParts(`tests npx vitest run --globals --root ${folder}; print_result`);
    expect(stdout).toMatch(/the slowest files\n(\d+:\d\d [ab]\.test\.js\n){2}\n/);
    expect(stdout).toMatch(/summary\nFAILED: b\.test\.js > wrong: two PASSED\n1 passed, 1 failed\n$/);
    expect(status).toBe(1);
  });

  test("only packages that the chosen parts lack are installed", () => {
    const installedFor = (parts: string) =>
      withParts(`gate_packages=(dpkg no-such-a); further_packages=(no-such-b); install_packages() { echo -n "$*" >&3; }
        start_installing_packages ${parts} 3>&1`).stdout;
    expect(["static quick slow", "static gate-alone", "gate-alone waiting"].map(installedFor)).toEqual([
      "",
      "no-such-a",
      "no-such-a no-such-b",
    ]);
  });

  test.each([
    { selection: "echo slow a; echo slow b; echo gate-waiting c", parts: "static quick slow demo gate-waiting: a b" },
    { selection: "true", parts: "static quick demo:" },
    {
      selection: "echo slow a; false",
      parts: "static quick slow demo gate-simulating gate-virtual-time gate-computing gate-waiting gate-alone:",
    },
  ])("given --since, when the selection is `$selection`, then it runs $parts", ({ selection, parts }) => {
    const standIns = `install_dependencies() { :; }; node() { ${selection}; }; run_parts() { echo "$*:\${selected[slow]:-}"; }`;
    expect(withParts(`${standIns}; run_since HEAD`).stdout.trim().split("\n").at(-1)).toBe(parts);
  });

  test.each([
    [["--since", "no-such-commit"], /"no-such-commit" is not a commit/],
    [["--since"], /^Usage/],
    [["quick"], /^Usage.*\.ci\/full/],
  ])("given .ci/run with %j, then nothing runs", (args, error) => {
    const refused = { status: 64, stdout: "", stderr: expect.stringMatching(error) };
    expect(spawnSync(".ci/run", args, { encoding: "utf8" })).toMatchObject(refused);
  });

  test("given an unknown part, then nothing runs, and the error lists the parts", () => {
    const refused = { status: 64, stdout: "", stderr: expect.stringMatching(/no part "quik".* quick /) };
    expect(spawnSync(".ci/full", ["quik"], { encoding: "utf8" })).toMatchObject(refused);
  });
});
