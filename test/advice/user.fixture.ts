/** A user who reads a message, and types the command that it names. */

import { execSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, resolve } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { createTestShell, runInShell } from "../../controller/base/shell.fixture.ts";
import { certify, validityFrom } from "../../controller/bench/keys/certificates.ts";
import { createCommandLine } from "../../controller/cli/command-line.ts";
import { messageOf } from "../../device/errors.ts";

/** The commands in a text that begin with `start`, without the word `adrift`. None continues on the next line. */
export function commandsIn(text: string, start = ""): readonly string[] {
  const found = text.matchAll(/(?:npx |["`“ ])adrift ([a-z](?: "[^"\n]*"|.)*?)(?=["`”<]|[.,;](?: |$)| {2}| \(|$)/gm);
  const commands = Array.from(found, ([, command = ""]) => command).filter((command) => command.startsWith(start));
  expect(commands, `adrift ${start} in: ${text}`).not.toEqual([]);
  return [...new Set(commands)];
}

/** Splits a command as a shell does. */
export function wordsOf(command: string): string[] {
  return Array.from(command.matchAll(/'([^']*)'|"([^"]*)"|\S+/g), ([word, single, double]) => single ?? double ?? word);
}

/** The message with which an action fails; empty if it succeeds. */
export async function failureOf(action: () => unknown): Promise<string> {
  try {
    await action();
    return "";
  } catch (error) {
    return messageOf(error);
  }
}

/** Sets an environment variable until the test ends. */
export function setVariable(name: string, value: string): void {
  vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

/** Works in a temporary folder, and answers "yes" to every question. */
export class User {
  readonly shell = createTestShell();
  readonly #stops: (() => Promise<unknown>)[] = [];

  /** Returns all output. Checks the exit status if one is given. */
  async type(command: string, status?: number): Promise<string> {
    const ended = await this.shell.adrift(wordsOf(command), { input: "yes\n" });
    const text = ended.out + ended.err;
    if (status !== undefined) expect(ended.status, `adrift ${command}\n${text}`).toBe(status);
    return text;
  }

  /** Deletes the files that a message says to delete, and runs its commands. `blanks` has the values for words such as `FILE`. */
  async follow(
    message: string,
    start = "",
    blanks: Readonly<Record<string, string>> = {},
    status = 0,
  ): Promise<string> {
    const obsolete = "init".startsWith(start) ? message.replaceAll(/\s+/g, " ").matchAll(/Delete (.+?\.pem)/g) : [];
    for (const [, file = ""] of obsolete) this.remove(file);
    let text = "";
    for (const printed of commandsIn(message, start)) {
      const command = printed.replaceAll(/\b[A-Z]+\b/g, (blank) => blanks[blank] ?? blank);
      const lasts = /^(up|broker|open)\b(?!.*--export)/.test(command);
      text += await (lasts ? this.start(command) : this.type(command, status));
    }
    return text;
  }

  /** Runs the quoted command of another program that a message names. */
  followInShell(message: string, program: string): void {
    const command = new RegExp(`(?<=["\`])${program} [^"\`]+`).exec(message)?.[0];
    this.sh(command ?? expect.fail(`no ${program} in: ${message}`));
  }

  sh(script: string): string {
    return execSync(`set -e; ${script}`, { cwd: this.shell.folder, encoding: "utf8", stdio: "pipe" });
  }

  /** Replaces a program by a shell script until the test ends. */
  standIn(program: string, script: string): void {
    this.write(`bin/${program}`, `#!/bin/sh\n${script}\n`);
    chmodSync(this.path(`bin/${program}`), 0o755);
    setVariable("PATH", `${this.path("bin")}${delimiter}${process.env["PATH"]}`);
  }

  /** Starts a command that runs until Ctrl-C, and returns its first output that contains `sign`. */
  start(command: string, sign = "Ctrl-C"): Promise<string> {
    return new Promise((ready, fail) => {
      const interruption = { isRequested: false };
      const write = (text: string): void => void (text.includes(sign) && ready(text));
      const ended = runInShell(
        (shell) =>
          createCommandLine({ ...shell, out: { ...shell.out, write }, noteInterruption: () => interruption }).execute(
            wordsOf(command),
          ),
        { folder: this.shell.folder, commandLine: `adrift ${command}` },
      ).then(({ err }) => fail(new Error(`adrift ${command} has ended: ${err}`)));
      this.#stops.push(() => {
        interruption.isRequested = true;
        return ended;
      });
    });
  }

  /** Presses Ctrl-C for all started commands. */
  async stop(): Promise<void> {
    await Promise.all(this.#stops.splice(0).map((stop) => stop()));
  }

  async leave(): Promise<void> {
    await this.stop();
    this.shell.remove();
  }

  /** Replaces a certificate in a folder of keys by one that expires in so many days, or has expired. */
  async expireIn(keys: string, name: string, days: number): Promise<void> {
    const read = (file: string): string => this.read(`${keys}/${file}.pem`);
    const authority = { certificate: read("authority"), privateKey: read("authority.key") };
    const validity = validityFrom(new Date(), days);
    this.write(
      `${keys}/${name}.pem`,
      await certify(authority, { name, servesAt: null }, read(`${name}.key`), validity),
    );
  }

  path(file: string): string {
    return resolve(this.shell.folder, file);
  }

  read(file: string): string {
    return readFileSync(this.path(file), "utf8");
  }

  write(file: string, content: string | Uint8Array): void {
    mkdirSync(dirname(this.path(file)), { recursive: true });
    writeFileSync(this.path(file), content);
  }

  edit(file: string, from: string | RegExp, to: string): void {
    this.write(file, this.read(file).replace(from, to));
  }

  remove(...files: readonly string[]): void {
    for (const file of files) rmSync(this.path(file), { recursive: true, force: true });
  }
}
