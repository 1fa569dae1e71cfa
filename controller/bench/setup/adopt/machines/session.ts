/**
 * A shell on a machine, reached with the user's own SSH login and configuration. All commands share one connection, so SSH asks
 * for a password once, also on Windows. They travel on standard input, so the login shell only has to start `sh`.
 */

import { type ChildProcessWithoutNullStreams, execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { posix } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { errorCode, messageOf } from "../../../../../device/errors.ts";
import { localNetworkAdvice, mdnsAdvice } from "../../../../../device/mqtt/system-advice.ts";
import { printable } from "../../../../../device/printable.ts";
import { BenchFailure } from "../../../../base/bench.ts";
import { commandText } from "../../../../base/command-text.ts";
import { inTime } from "../../../../base/in-time.ts";
import { patient, slowAdvice } from "../../../../base/patience.ts";
import { UserError } from "../../../../base/shell.ts";
import { quoted } from "../../../cutters/hosts/quoted.ts";
import { forCommands } from "../../../cutters/hosts/ssh.ts";
import type { CardFile } from "../../cards/boot-partition.ts";
import { Progress } from "../../members/progress.ts";

/** Where a login leads, according to the user's SSH configuration. */
export type Route = { readonly login: string; readonly host: string; readonly port: number };

/** Returns a password for `sudo`, or `null` to give up. @param attempt counts from 0 */
export type AskPassword = (attempt: number) => Promise<string | null>;

/** A command on a machine has failed or stalled, or the connection has ended. */
export class SessionFailure extends BenchFailure {}

type Result = { readonly status: number; readonly output: string };

/** What a command waits for, and what the user can do if that lasts. */
type Wait = { readonly what: string; readonly advice: string };

/** The time that a command may go without progress, and the time that it may take in all. */
const stallMsMax = 60_000;
const commandMsMax = 30 * 60_000;
/** Until SSH has logged in, it may be waiting for a person. */
const loginMs = { quiet: 30_000, max: 10 * 60_000 } as const;
const configurationMsMax = 30_000;
const quietMs = 4_000;
const checkEveryMs = 500;

/**
 * Runs a command, and reports on it every two seconds, in a line with its first argument and these fields: a checksum that changes
 * with any progress, the program that runs now, its command line, and what that is waiting for. Progress is I/O of the command, of
 * the holder of a lock that it needs, of the board that it starts, or of the disk that it flushes.
 */
const watcher = `
  tree() { echo "$1"; for child in $(pgrep -P "$1"); do tree "$child"; done; }
  line_of() { ps -o args= -p "$1" | cut -c 1-100; }
  worker() {
    case $(ps -o comm= -p "$1") in
      sh | bash | flock) child=$(pgrep -o -P "$1") && worker "$child" && return ;;
    esac
    echo "$1"
  }
  report() {
    pid=$(worker "$1")
    program=$(ps -o comm= -p "$pid")
    helper=0 cause= dirty=
    case $program in
      flock)
        helper=$(lslocks -nro PID,BLOCKER | awk -v pid="$pid" '$1 == pid { print $2 }')
        cause="process $helper, $(line_of "$(worker "$helper")")" ;;
      systemctl)
        helper=$(systemctl show --value -p MainPID adrift.service)
        cause=$(systemctl list-jobs --no-legend | awk '$4 == "running" { print $2 }' | xargs) ;;
      sync) dirty=$(grep -E '^(Dirty|Writeback):' /proc/meminfo) ;;
    esac
    pids=$(tree "$1"; [ "$helper" -gt 0 ] && tree "$helper")
    sum=$({ echo "$pids $dirty"; for each in $pids; do cat "/proc/$each/io"; done; } | cksum)
    printf '%s	%s	%s	%s	%s
' "$marker" "$sum" "$program" "$(line_of "$pid")" "$cause"
  }
  watch() {
    trap '' PIPE
    while sleep 2 >/dev/null; do report "$1" || break; done
    # The connection has ended. A step that has begun may finish, but one that waits for the lock must not begin later.
    [ "$program" != flock ] || kill "$pid"
  }
  marker=$1
  shift
  "$@" </dev/null &
  command=$!
  watch $command </dev/null 2>/dev/null &
  wait $command
  status=$?
  kill $! 2>/dev/null
  exit $status`;

/** The remote shell holds a whole command in memory. */
const chunkBytes = 1 << 20;
const environment = "export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin; cd /";

const verboseLines = /^(Authenticated|Transferred:|Bytes per second:) .*\r?\n/gm;

const generalAdvice = 'On that machine, look for a stuck mount, disk or download with "ps axf" and "journalctl -b".';
const firewallAdvice =
  "A firewall that admits only SSH hides the name too: allow UDP port 5353 on that machine, or log in by its IP address.";
const waits = {
  shell: { what: "the login's shell", advice: "Check that the user's home folder and shell profile do not hang." },
  sudo: { what: "sudo", advice: 'Check that "sudo true" works on that machine.' },
  copy: { what: "the copy to /tmp", advice: "Check the network, and that machine's disk." },
} as const satisfies Record<string, Wait>;

/** Resolves an alias, without connecting. @throws {UserError} */
export async function findRoute(login: string): Promise<Route> {
  const signal = AbortSignal.timeout(patient(configurationMsMax));
  const { stdout } = await promisify(execFile)("ssh", ["-G", "-T", "--", login], { signal }).catch((error: unknown) => {
    if (signal.aborted) {
      throw new UserError(
        `"ssh -G ${commandText([login])}" does not end. Check the "Match exec" lines in ~/.ssh/config.`,
      );
    }
    if (errorCode(error) === "ENOENT") throw new UserError("The program ssh is missing. Install the OpenSSH client.");
    throw new UserError(`SSH rejects "${printable(login)}" or its own configuration:${indented(messageOf(error))}`);
  });
  const [, host = ""] = /^hostname (\S+)/m.exec(stdout) ?? [];
  const [, port] = /^port (\d+)/m.exec(stdout) ?? [];
  if (/^[^:]+:\d+$/.test(host)) throw new UserError(`To name a port, write ssh://${printable(login)}.`);
  return { login, host, port: Number(port) };
}

/** Runs one command at a time. Its methods throw a `SessionFailure` if a command fails or stalls, or the connection ends. */
export class Session {
  readonly #login: string;
  readonly #log: (line: string) => void;
  readonly #ssh: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;
  /** Separates a command's output from that of others, and of shell profiles. */
  readonly #marker = randomUUID();
  /** Begins a line of the watcher. */
  readonly #reportMarker = randomUUID();
  /** The end of SSH's own messages since the last command. */
  #errors = "";
  /** What precedes a command of root. It may contain the password, so no message shows it. */
  #sudo = "";
  /** Set once SSH can no longer prompt, and never reset. */
  #isLoggedIn = false;

  /** @param log receives what a slow command waits for */
  constructor(login: string, log: (line: string) => void) {
    const options = [
      // At this level, SSH reports the end of its prompts. Of two values for an option, it takes the first.
      ...["-o", "LogLevel=VERBOSE"],
      ...forCommands,
      ...["-o", "ControlMaster=no", "-o", `ConnectTimeout=${patient(15)}`, "-o", `ServerAliveInterval=${patient(5)}`],
    ];
    this.#login = login;
    this.#log = (line) => log(printable(`${login}: ${line}`));
    // It keeps the terminal, where it asks for passwords and about unknown host keys.
    this.#ssh = spawn("ssh", [...options, "--", login, "/bin/sh"]);
    this.#closed = new Promise((resolve) => this.#ssh.once("close", resolve).once("error", resolve));
    // The end of the output reports a lost connection.
    this.#ssh.stdin.on("error", () => undefined);
    this.#ssh.stderr.setEncoding("utf8").on("data", (text) => {
      this.#errors = `${this.#errors}${text}`.slice(-4_096);
      this.#isLoggedIn ||= /^Authenticated to /m.test(this.#errors);
    });
    this.#lines = createInterface({ input: this.#ssh.stdout })[Symbol.asyncIterator]();
  }

  /** Finds out how this user becomes root. Call it before `runAsRoot`. */
  async becomeRoot(askPassword: AskPassword): Promise<void> {
    if ((await this.#run("id -u", waits.shell)) === "0") return;
    // With -k, sudo neither uses nor leaves cached credentials.
    this.#sudo = "sudo -k -n";
    for (let attempt = 0; ; attempt += 1) {
      const { status, output } = await this.#send(`${this.#sudo} sh -c true`, waits.sudo);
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
    const watched = ["sh", "-c", `${environment}; ${watcher}`, "sh", this.#reportMarker, ...command];
    return this.#run(`${this.#sudo} ${quoted(watched)}`, waits.sudo);
  }

  /** Runs a short command as the user, and as a child of the session's shell. @param what names it while it is slow */
  run(command: readonly string[], what: string): Promise<string> {
    return this.#run(quoted(command), { what, advice: generalAdvice });
  }

  /** Copies files to a new private folder, which ends with the session. Returns its path. */
  async upload(files: readonly CardFile[]): Promise<string> {
    const run = (script: string): Promise<string> => this.#run(script, waits.copy);
    const folder = await run("mktemp -d /tmp/adrift-adopt.XXXXXXXX");
    await run(`trap ${quoted([quoted(["rm", "-rf", folder])])} EXIT; trap exit HUP PIPE TERM`);
    for (const { path, content } of files) {
      const target = posix.join(folder, path);
      await run(quoted(["install", "-D", "-m", "600", "/dev/null", target]));
      for (let at = 0; at < content.length; at += chunkBytes) {
        const chunk = Buffer.from(content.subarray(at, at + chunkBytes)).toString("base64");
        await run(`printf %s '${chunk}' | base64 -d >>${quoted([target])}`);
      }
    }
    return folder;
  }

  /** Ends the shell and its connection. */
  async close(): Promise<void> {
    this.#ssh.stdin.end();
    // A process that a profile has started may hold the connection open.
    const timer = setTimeout(() => this.#disconnect(), patient(3_000));
    await this.#closed;
    clearTimeout(timer);
  }

  /** A proxy of SSH may outlive it, and keep its output open. */
  #disconnect(): void {
    this.#ssh.kill();
    for (const stream of [this.#ssh.stdin, this.#ssh.stdout, this.#ssh.stderr]) stream.destroy();
  }

  async #run(script: string, wait: Wait): Promise<string> {
    const { status, output } = await this.#send(script, wait);
    if (status === 0) return output;
    throw this.#failure(`a step has failed:${indented(output || `status ${status}`)}`);
  }

  /** Runs a script within the limits. @param first what it waits for until the watcher reports */
  async #send(script: string, first: Wait): Promise<Result> {
    let wait = first;
    let lastSum = "";
    const progress = new Progress(this.#log);
    const result = this.#exchange(script, ([sum = "", ...fields]) => {
      if (sum !== lastSum) progress.advances();
      lastSum = sum;
      wait = waitOf(fields) ?? wait;
    });
    if (!this.#isLoggedIn) await this.#awaitLogin(result);
    progress.advances();
    const fromMs = performance.now();
    while ((await inTime(result, checkEveryMs)) === null) {
      const isStalled = progress.stalledMs >= patient(stallMsMax);
      const elapsedMs = performance.now() - fromMs;
      if (isStalled || elapsedMs >= patient(commandMsMax)) {
        const limit = isStalled
          ? `${patient(stallMsMax) / 1_000} s without progress`
          : `${patient(commandMsMax) / 60_000} minutes`;
        throw this.#giveUp(
          `after ${limit}, gave up waiting for ${printable(wait.what)}. ${wait.advice} ${slowAdvice()}`,
        );
      }
      if (elapsedMs >= quietMs) progress.show(`waiting for ${wait.what}`);
    }
    return await result;
  }

  async #awaitLogin(result: Promise<Result>): Promise<void> {
    const progress = new Progress(this.#log);
    while (!this.#isLoggedIn && (await inTime(result, checkEveryMs)) === null) {
      if (progress.stalledMs >= loginMs.quiet) progress.show("waiting for SSH to log in");
      if (progress.stalledMs >= loginMs.max) throw this.#giveUp(`SSH has not logged in. ${this.#loginAdvice()}`);
    }
    this.#isLoggedIn = true;
  }

  async #exchange(script: string, onReport: (fields: readonly string[]) => void): Promise<Result> {
    const marker = this.#marker;
    // The braces keep the shell from running a command that has arrived in part.
    this.#ssh.stdin.write(
      `{ ${environment}; echo ${marker}; ${script}; printf '\\n${marker} %s\\n' $?; } </dev/null 2>&1\n`,
    );
    let output = "";
    for (let line = await this.#lines.next(); line.done !== true; line = await this.#lines.next()) {
      if (line.value.startsWith(`${marker} `)) {
        this.#errors = "";
        return { status: Number(line.value.slice(marker.length)), output: output.trim() };
      }
      // A report may interrupt a line of the command.
      const [text = "", report] = line.value.split(`${this.#reportMarker}\t`);
      if (report !== undefined) onReport(report.split("\t"));
      if (text.endsWith(marker)) output = "";
      else output += report === undefined ? `${text}\n` : text;
    }
    await inTime(this.#closed, patient(3_000));
    const reason = this.#errors.replaceAll(verboseLines, "") || output || "The connection has ended.";
    const mdns = mdnsAdvice(reason);
    const advice = mdns === null ? this.#loginAdvice() : `${mdns} ${firewallAdvice}`;
    throw this.#failure(`SSH has failed:${indented(reason)}\n${advice}${localNetworkAdvice(reason)}`);
  }

  #loginAdvice(): string {
    return `Check that "ssh ${commandText([this.#login])}" works.`;
  }

  /** The shell is still busy, so the session is of no further use. */
  #giveUp(text: string): SessionFailure {
    this.#disconnect();
    return this.#failure(text);
  }

  #failure(text: string): SessionFailure {
    return new SessionFailure(`${printable(this.#login)}: ${text}`);
  }
}

/** Explains the fields of a report of the watcher; `null` if the program ended while the watcher looked at it. */
function waitOf([program, line, cause]: readonly string[]): Wait | null {
  if (!line) return null;
  if (program === "flock") {
    const what = `another installation of Adrift, which holds the lock (${cause})`;
    return { what, advice: "Let that process finish, or end it." };
  }
  if (program !== "systemctl") return { what: `"${line}"`, advice: generalAdvice };
  return {
    what: `"${line}"${cause ? `, while systemd works on ${cause}` : ""}`,
    advice: 'On that machine, "systemctl list-jobs" and "journalctl -b -u adrift" show why.',
  };
}

/** The last lines of another program's output, each on a line of its own. */
function indented(output: string): string {
  const lines = output.trim().split(/\r?\n/);
  return lines
    .slice(-15)
    .map((line) => `\n  ${printable(line)}`)
    .join("");
}
