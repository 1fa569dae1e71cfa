import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { orElse } from "../../../base/file-system.ts";
import { NodeFailure } from "../failures.ts";
import { Supervisor } from "./supervisor.ts";
import type { Allowance } from "./time-limit.ts";

const never = 1_000;

/** Runs a script until it fails. The message of an overrun is its activity. */
function failureOf(script: string, allowance: Partial<Allowance> = {}): Promise<NodeFailure> {
  const command = { file: process.execPath, args: ["-e", script], folder: ".", environment: process.env };
  const ignore = () => undefined;
  return new Promise((onFailure) => {
    const program = new Supervisor(
      "n0",
      command,
      { follow: ignore },
      { watch: ignore, forget: ignore },
      { onLine: ignore, onFailure },
    );
    program.setLimit(
      { computing: never, working: never, waiting: never, ...allowance },
      ({ activity }) => new NodeFailure(activity),
    );
    onTestFinished(() => program.kill());
  });
}

test.skipIf(process.platform !== "linux").each([
  ["computing", "for (;;);"],
  ["waiting", "setInterval(() => {}, 1000)"],
  ["working", "child_process.spawnSync(process.execPath, ['-e', 'for (;;);'])"],
])("a program is stopped when its time for %s is used up", async (activity, script) => {
  expect(await failureOf(script, { [activity]: 1 })).toMatchObject({ message: activity });
});

test("the end of a program is reported although a process outside of its group holds the pipes", async () => {
  const { message, lastErrors } = await failureOf(`
    const child = child_process.spawn(process.execPath, ["-e", "setInterval(() => console.error(), 100)"], { detached: true, stdio: "inherit" });
    process.exit(3);`);
  expect([message, lastErrors]).toEqual([expect.stringContaining("ended by itself, with the exit status 3"), []]);
});

test.skipIf(process.platform !== "linux")("a daemon that has lost its parent is killed with its program", async () => {
  const daemon = "setsid sh -c 'sleep 300 >/dev/null 2>&1 & echo $!'";
  const args = ["-c", `${daemon}; exec sleep 300`];
  const command = { file: "sh", args, folder: ".", environment: process.env, mayStartDaemons: true };
  const ignore = () => undefined;
  const pid = await new Promise<number>((resolve) => {
    const onLine = (line: string) => {
      program.kill();
      resolve(Number(line));
    };
    const program = new Supervisor(
      "n0",
      command,
      { follow: ignore },
      { watch: ignore, forget: ignore },
      { onLine, onFailure: ignore },
    );
  });
  // A process that has ended has no command line, even before it is reaped.
  await expect.poll(() => orElse(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"), ""), { timeout: 60_000 }).toBe("");
});

test("standard error without line breaks is read in parts", async () => {
  const { lastErrors } = await failureOf('process.stderr.write("x".repeat(1_000_000)); setInterval(() => {}, 1000)', {
    waiting: 1,
  });
  expect(lastErrors[0]).toBe("x".repeat(1_000));
});

test("an exception's first line is kept however long its stack trace is, but not that of an earlier one", async () => {
  // Node would collapse the equal lines of a recursion.
  const deep = `const error = new TypeError("the cause"); for (let n = 0; n < 30; n++) error.stack += "\\n    at f" + n;`;
  expect((await failureOf(`${deep} throw error`)).lastErrors[0]).toBe("TypeError: the cause");
  const later = await failureOf(`${deep} console.error(error); console.error("later\\n".repeat(20))`);
  expect(new Set(later.lastErrors)).toEqual(new Set(["later"]));
});

test("the event of a crash has the error without its stack trace, so that it is the same on each machine", async () => {
  const failure = await failureOf('throw new TypeError("the cause")');
  expect(failure.lastErrors).toContain(`Node.js ${process.version}`);
  expect(JSON.stringify(failure)).toBe('{"name":"NodeFailure","lastErrors":["TypeError: the cause"]}');
});
