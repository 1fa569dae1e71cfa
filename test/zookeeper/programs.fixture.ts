/** Debian's ZooKeeper clients, and how tests run them. */

import { spawn } from "node:child_process";
import { connect } from "node:net";
import { lacks } from "../parts.fixture.ts";

/** The folder of Debian's Java libraries. */
export const jars = "/usr/share/java";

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

const silenceMsMax = 10_000;

/** Sends a command such as `srvr` to a server. Returns its answer; empty if there is none. */
export function askWord(address: string, word: string): Promise<string> {
  const { hostname, port } = new URL(`tcp://${address}`);
  return new Promise((resolve) => {
    let answer = "";
    const socket = connect({ host: hostname, port: Number(port) });
    // A ZooKeeper server that is still starting may never close the connection.
    socket.setTimeout(silenceMsMax, () => socket.destroy());
    socket.on("connect", () => socket.write(word));
    socket.on("data", (text) => {
      answer += text;
    });
    // The end of the connection follows.
    socket.on("error", () => undefined);
    socket.on("close", () => resolve(answer));
  });
}
