/** Debian's ZooKeeper clients, and how tests run them. */

import { spawn } from "node:child_process";
import { lacks } from "../parts.fixture.ts";

export { jars } from "../../controller/benchmark/zookeeper-cluster.ts";
export { askWord } from "../../controller/benchmark/zookeeper-words.ts";

/** Whether the tests with kazoo are skipped. It belongs to Debian's own Python. */
export function lacksKazoo(): boolean {
  return lacks("/usr/lib/python3/dist-packages/kazoo");
}

/** What a program gets. */
export type ProgramInput = {
  readonly environment?: Readonly<Record<string, string>>;
  readonly lines?: readonly string[];
};

/** Runs a program. Returns the lines that it prints. Rejects if it fails. */
export function linesOf(
  program: string,
  args: readonly string[],
  { environment = {}, lines = [] }: ProgramInput = {},
): Promise<readonly string[]> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { env: { ...process.env, ...environment } });
    let output = "";
    let errors = "";
    child.stdout.on("data", (text) => {
      output += text;
    });
    child.stderr.on("data", (text) => {
      errors += text;
    });
    child.on("error", reject);
    child.on("close", (status) => {
      if (status === 0) resolve(output.split("\n").filter((line) => line !== ""));
      else reject(new Error(`${program} ended with ${status}:\n${output}\n${errors}`));
    });
    child.stdin.end(lines.join("\n"));
  });
}
