/**
 * A shell on a machine, reached with the user's own SSH login and configuration. All commands share one connection, so SSH asks
 * for a password once, also on Windows. They travel on standard input, so the login shell only has to start `sh`.
 */

import { type ChildProcessWithoutNullStreams, execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { posix } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { errorCode, messageOf } from "../../../../device/errors.ts";
import { localNetworkAdvice, mdnsAdvice } from "../../../../device/mqtt/system-advice.ts";
import { printable } from "../../../../device/printable.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { commandText } from "../../../base/command-text.ts";
import { patient } from "../../../base/patience.ts";
import { UserError } from "../../../base/shell.ts";
import { quoted } from "../../cutters/hosts/quoted.ts";
import { forCommands } from "../../cutters/hosts/ssh.ts";
import type { CardFile } from "../cards/boot-partition.ts";

/** Where a login leads, according to the user's SSH configuration. */
export type Route = { readonly login: string; readonly host: string; readonly port: number };

/** Returns a password for `sudo`, or `null` to give up. @param attempt counts from 0 */
export type AskPassword = (attempt: number) => Promise<string | null>;

type Result = { readonly status: number; readonly output: string };

/** The remote shell holds a whole command in memory. */
const chunkBytes = 1 << 20;
const environment = "export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin; cd /";

/** Resolves an alias, without connecting. @throws {UserError} */
export async function findRoute(login: string): Promise<Route> {
  const { stdout } = await promisify(execFile)("ssh", ["-G", "-T", "--", login]).catch((error: unknown) => {
    if (errorCode(error) === "ENOENT") throw new UserError("The program ssh is missing. Install the OpenSSH client.");
    throw new UserError(`SSH rejects "${printable(login)}" or its own configuration:${indented(messageOf(error))}`);
  });
  const [, host = ""] = /^hostname (\S+)/m.exec(stdout) ?? [];
  const [, port] = /^port (\d+)/m.exec(stdout) ?? [];
  if (/^[^:]+:\d+$/.test(host)) throw new UserError(`To name a port, write ssh://${printable(login)}.`);
  return { login, host, port: Number(port) };
}

/** Runs one command at a time. Its methods throw a `BenchFailure` if a command fails, or the connection ends. */
export class Session {
  readonly #login: string;
  readonly #ssh: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;
  /** Separates a command's output from that of others, and of shell profiles. */
  readonly #marker = randomUUID();
  /** The end of SSH's own messages since the last command. */
  #errors = "";
  /** What precedes a command of root. It may contain the password, so no message shows it. */
  #sudo = "";

  constructor(login: string) {
    const options = [
      ...forCommands,
      ...["-o", "ControlMaster=no", "-o", `ConnectTimeout=${patient(15)}`, "-o", `ServerAliveInterval=${patient(5)}`],
    ];
    this.#login = login;
    // It keeps the terminal, where it asks for passwords and about unknown host keys.
    this.#ssh = spawn("ssh", [...options, "--", login, "/bin/sh"]);
    this.#closed = new Promise((resolve) => this.#ssh.once("close", resolve).once("error", resolve));
    // The end of the output reports a lost connection.
    this.#ssh.stdin.on("error", () => undefined);
    this.#ssh.stderr.setEncoding("utf8").on("data", (text) => {
      this.#errors = `${this.#errors}${text}`.slice(-4_096);
    });
    this.#lines = createInterface({ input: this.#ssh.stdout })[Symbol.asyncIterator]();
  }

  /** Finds out how this user becomes root. Call it before `runAsRoot`. */
  async becomeRoot(askPassword: AskPassword): Promise<void> {
    if ((await this.#run("id -u")) === "0") return;
    // With -k, sudo neither uses nor leaves cached credentials.
    this.#sudo = "sudo -k -n";
    for (let attempt = 0; ; attempt += 1) {
      const { status, output } = await this.#send(`${this.#sudo} sh -c true`);
      if (status === 0) return;
      if (!/password|authentication/i.test(output)) {
        throw this.#failure(`sudo fails:${indented(output)}\nLog in as a user who may use sudo, or as root.`);
      }
      const password = await askPassword(attempt);
      if (password === null) throw this.#failure("sudo rejects the password. Repeat the command with the right one.");
      // printf is built into the shell, so the password is in no process's arguments.
      this.#sudo = `printf '%s\\n' ${quoted([password])} | sudo -k -S -p ''`;
    }
  }

  /** Runs a command as root, and returns its output and errors. */
  runAsRoot(command: readonly string[]): Promise<string> {
    return this.#run(`${this.#sudo} ${quoted(["sh", "-c", `${environment}; exec "$@" </dev/null`, "sh", ...command])}`);
  }

  /** Copies files to a new private folder, which ends with the session. Returns its path. */
  async upload(files: readonly CardFile[]): Promise<string> {
    const folder = await this.#run("mktemp -d /tmp/adrift-adopt.XXXXXXXX");
    await this.#run(`trap ${quoted([quoted(["rm", "-rf", folder])])} EXIT; trap exit HUP PIPE TERM`);
    for (const { path, content } of files) {
      const target = posix.join(folder, path);
      await this.#run(quoted(["install", "-D", "-m", "600", "/dev/null", target]));
      for (let at = 0; at < content.length; at += chunkBytes) {
        const chunk = Buffer.from(content.subarray(at, at + chunkBytes)).toString("base64");
        await this.#run(`printf %s '${chunk}' | base64 -d >>${quoted([target])}`);
      }
    }
    return folder;
  }

  /** Ends the shell and its connection. */
  async close(): Promise<void> {
    this.#ssh.stdin.end();
    // A process that a profile has started may hold the connection open.
    const timer = setTimeout(() => this.#ssh.kill(), patient(3_000));
    await this.#closed;
    clearTimeout(timer);
  }

  async #run(script: string): Promise<string> {
    const { status, output } = await this.#send(script);
    if (status === 0) return output;
    throw this.#failure(`a step has failed:${indented(output || `status ${status}`)}`);
  }

  async #send(script: string): Promise<Result> {
    const marker = this.#marker;
    // The braces keep the shell from running a command that has arrived in part.
    this.#ssh.stdin.write(
      `{ ${environment}; echo ${marker}; ${script}; printf '\\n${marker} %s\\n' $?; } </dev/null 2>&1\n`,
    );
    let lines: string[] = [];
    for (let line = await this.#lines.next(); line.done !== true; line = await this.#lines.next()) {
      if (line.value.startsWith(`${marker} `)) {
        this.#errors = "";
        return { status: Number(line.value.slice(marker.length)), output: lines.join("\n").trim() };
      }
      if (line.value.endsWith(marker)) lines = [];
      else lines.push(line.value);
    }
    await this.#closed;
    const reason = this.#errors || lines.join("\n") || "The connection has ended.";
    const advice = mdnsAdvice(reason) ?? `Check that "ssh ${commandText([this.#login])}" works.`;
    throw this.#failure(`SSH has failed:${indented(reason)}\n${advice}${localNetworkAdvice(reason)}`);
  }

  #failure(text: string): BenchFailure {
    return new BenchFailure(`${printable(this.#login)}: ${text}`);
  }
}

/** The last lines of another program's output, each on a line of its own. */
function indented(output: string): string {
  const lines = output.trim().split(/\r?\n/);
  return lines
    .slice(-15)
    .map((line) => `\n  ${printable(line)}`)
    .join("");
}
