/** The teacher's machine never fails a learner. Each test changes the machine only for its own processes. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { commandText } from "../../base/command-text.ts";
import { orElse } from "../../base/file-system.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { familyOf } from "../../tester/programs/process/meter.ts";
import { findLab } from "../lab-folders.ts";
import { readProgram } from "../lab-programs.ts";
import type { Graded } from "./grades.ts";

const { folder, remove } = createTestShell();
afterAll(remove);

const adrift = [process.execPath, fileURLToPath(new URL("../../../bin/adrift.mjs", import.meta.url))];
const withoutNamespaces = [
  ...["unshare", "--map-user=1000", "--map-group=1000", "--keep-caps", "sh", "-ec"],
  ...['echo 0 >/proc/sys/user/max_user_namespaces; exec "$@"', "sh"],
];

function withTemporaryDisk(size: string): readonly string[] {
  const script = `mkdir -p disk; mount -t tmpfs -o size=${size} tmpfs disk; TMPDIR=$PWD/disk exec "$@"`;
  return ["unshare", "--mount", "sh", "-ec", script, "sh"];
}

function write(name: string, content: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o755 });
  return path;
}

/** A file that a submission may create, since it is new in the system's temporary folder. */
function newMark(): string {
  const path = `${folder}-mark`;
  onTestFinished(() => rmSync(path, { force: true }));
  return path;
}

/** Hands in lab 19, with `script` as the file `run`. */
function handIn(learner: string, command: readonly string[], script = ""): string {
  const path = join(learner, "my-labs", findLab("19").name);
  write(join(path, "command.json"), JSON.stringify(command));
  write(join(path, "run"), script);
  return learner;
}

function start([file = "", ...args]: readonly string[]) {
  return spawn(file, args, { cwd: folder });
}

async function grade(launcher: readonly string[], ...given: readonly string[]) {
  const child = start([...launcher, ...adrift, "lab", "--yes", "--json", "--csv", "grades.csv", "--grade", ...given]);
  const [out, err, [status]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
  const learners: readonly Graded[] = JSON.parse(out).learners;
  const results = learners.flatMap(({ labs }) => labs.map(({ result, reason }) => `${result}: ${reason}`));
  return { status, err, learners, results, csv: readFileSync(join(folder, "grades.csv"), "utf8") };
}

describe.skipIf(lacks("root", "unshare", "script"))("grading", () => {
  test.each([
    { launcher: [], isConfined: true },
    { launcher: withoutNamespaces, isConfined: false },
  ])(
    "a missing language is not graded, but a missing file fails (confined: $isConfined)",
    async ({ launcher, isConfined }) => {
      const { status, learners, results, csv } = await grade(
        launcher,
        handIn("name", ["no-language", "run"]),
        handIn("shebang", ["./run"], "#!/usr/bin/no-language\n"),
        handIn("env", ["./run"], "#!/usr/bin/env no-language\n"),
        handIn("compiler", ["bash", "run"], "no-language -o raft\n./raft\n"),
        handIn("no-file", ["./raft"]),
        handIn("no-file-in-script", ["sh", "run"], "./raft\n"),
      );
      expect(results).toEqual([
        ...Array(4).fill(expect.stringMatching(/^not graded: .*no-language, which this machine lacks/)),
        ...Array(2).fill(expect.stringMatching(/^failed: .*\.\/raft/)),
      ]);
      expect(status).toBe(2);
      expect(csv).toMatch(/^"name",0,,"name","Not graded \(lab 19\).*,not graded,/m);
      expect([learners[0]?.isConfined, csv.includes("without confinement")]).toEqual([isConfined, !isConfined]);
    },
  );

  test("a language outside the sandbox is named, and a version that fails does not count in its place", async () => {
    const path = write("bin/own-language", "#!/bin/sh\n");
    write(join("outside", "my-labs", findLab("19").name, "raft.ts"), "(");
    const { results } = await grade(
      ["env", `PATH=${process.env["PATH"]}:${dirname(path)}`],
      handIn("outside", ["own-language"]),
    );
    expect(results).toEqual([expect.stringContaining(`not graded: The program needs ${path}, which the sandbox`)]);
  });

  test("given a disk that is full from the start, then a right answer is not graded", async () => {
    write("right/lease.ts", readProgram(findLab("8"), "answer/lease.ts"));
    expect((await grade(withTemporaryDisk("4k"), "right")).results).toEqual([
      expect.stringMatching(/^not graded: The disk .* is full/),
    ]);
  });

  test("given a disk that fills before the learner's quota, then the program is not graded", async () => {
    const learner = handIn("builds", ["sh", "-c", "head -c 30M /dev/zero >raft 2>/dev/null"]);
    expect((await grade(withTemporaryDisk("20m"), learner)).results).toEqual([
      expect.stringMatching(/^not graded: The disk .* is full/),
    ]);
  });

  test("given a judge that is killed from outside, then the lab is not graded, but one that its watchdog ends fails", async () => {
    write("hangs/lease.ts", "const f = (n) => n && f(n - 1) + f(n - 1); export const leaseUntil = () => f(99);");
    expect((await grade([], "hangs")).results).toEqual([expect.stringMatching(/^failed: .* did not return in time/)]);

    const grading = grade([], "hangs");
    const commandOf = (pid: number) => orElse(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"), "");
    const findJudge = () => familyOf(process.pid).find((pid) => /^node\0.*\0judge\.mjs\0$/.test(commandOf(pid)));
    process.kill(await vi.waitUntil(findJudge, { timeout: 60_000 }), "SIGKILL");
    expect((await grading).results).toEqual([expect.stringMatching(/^not graded: The process for the checks ended/)]);
  });

  test("a confined Node.js has its shared libraries, but not the files beside them", async () => {
    const [library = ""] = /\/\S*\/libgcc_s\.so\.1/.exec(readFileSync("/proc/self/maps", "utf8")) ?? [];
    const libraries = dirname(write("lib/notes.txt", "private"));
    copyFileSync(library, join(libraries, basename(library)));
    const learner = handIn("libraries", [
      "node",
      "-e",
      "console.error(fs.readdirSync(process.argv[1])); process.exit(1)",
      libraries,
    ]);
    const { results } = await grade(["env", `LD_LIBRARY_PATH=${libraries}`], learner);
    expect(results).toEqual([expect.stringContaining("[ 'libgcc_s.so.1' ]")]);
  });

  test("without a sandbox, a script runs no submission, whatever its input", async () => {
    const mark = newMark();
    const learner = handIn("script", ["sh", "-c", 'echo ran >"$0"', mark]);
    const child = start([...withoutNamespaces, ...adrift, "lab", "--grade", learner]);
    child.stdin.end("y\n");
    const [err, [status]] = await Promise.all([text(child.stderr), once(child, "close")]);
    expect([status, err]).toEqual([64, expect.stringContaining("Nothing was graded. To continue anyway, add --yes.")]);
    expect(existsSync(mark)).toBe(false);
  });

  test.each([
    { keys: "y\n", options: [], status: 1 },
    { keys: "\n", options: [], status: 64 },
    { keys: "\u0003", options: [], status: 64 },
    { keys: "n\n", options: ["--yes"], status: 1 },
  ])("without a sandbox, a terminal shows the remedy and asks first: %j", async ({ keys, options, status }) => {
    const mark = newMark();
    const learner = handIn("asked", ["sh", "-c", 'echo ran >"$0"', mark]);
    const command = commandText([...adrift, "lab", ...options, "--grade", learner]);
    const child = start([...withoutNamespaces, "script", "-qec", `exec ${command}`, "/dev/null"]);
    let screen = "";
    child.stdout.on("data", (piece) => {
      screen += piece;
      if (screen.endsWith("[y/N] ")) child.stdin.write(keys);
    });
    expect(await once(child, "close")).toEqual([status, null]);
    expect(screen).toContain("sudo sysctl user.max_user_namespaces=");
    expect(existsSync(mark)).toBe(status === 1);
  });
});
