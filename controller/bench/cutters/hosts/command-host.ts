/** Runs commands on this machine, in a network namespace, or over SSH. */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { platform } from "../../../../device/board/platform.ts";
import { type Bench, controllerNode, type NodeName } from "../../../../hardware/bench.ts";
import { patient, slowAdvice } from "../../../base/patience.ts";
import { findSshLogin } from "../../keys/ssh-logins.ts";
import { CutterFailure } from "../cutter.ts";
import type { CommandHost, CommandInput, CommandResult, HeldCommand, HostName, HostPlace } from "../cutter-context.ts";
import { describePlace } from "../leases/ledger-devices.ts";
import { closeSsh, commandOverSsh, explainSsh } from "./ssh.ts";

/** The machines on which commands run. */
export type Hosts = {
  /** For a `CutterContext`. @throws {CutterFailure} if the machine has no address */
  hostOf(name: HostName): CommandHost;
  /** Closes the SSH connections that stay open between commands. */
  close(): Promise<void>;
};

/** The boards of a rack, reached over SSH. @param folder that of the bench's file */
export function rackHosts({ boards }: Pick<Bench, "boards">, folder: string): Hosts {
  return createHosts((name) => {
    const host = boards.find((board) => board.name === name)?.address ?? null;
    const login = host === null ? null : findSshLogin(folder, name);
    return host === null ? null : { kind: "ssh", host, user: null, ...(login && { login }) };
  });
}

/** @param placeOf how to reach the machine with this name; `null` if unknown */
export function createHosts(placeOf: (name: NodeName) => HostPlace | null): Hosts {
  const used = new Map<string, HostPlace>();
  const find = (name: HostName): CommandHost => {
    if (typeof name !== "string") return openHost(name.host, { kind: "ssh", ...name });
    const place = name === controllerNode ? ({ kind: "here" } as const) : placeOf(name);
    if (place !== null) return openHost(name, place);
    throw new CutterFailure(`${name} has no address. Add one in the bench's file, as in "address: 192.168.7.11".`);
  };
  return {
    hostOf(name) {
      const host = find(name);
      used.set(host.name, host.place);
      return host;
    },
    async close() {
      await Promise.all([...used.values()].map((place) => (place.kind === "ssh" ? closeSsh(place) : null)));
    },
  };
}

/** Creates a `CommandHost`. Connects with the first command. */
export function openHost(name: string, place: HostPlace): CommandHost {
  const where = place.kind === "ssh" ? `ssh ${describePlace(place)}` : describePlace(place);
  const named = place.kind === "here" ? where : `${name} (${where})`;
  return {
    name: named,
    place,
    async run(command, input, signal) {
      const result = await runLocally(commandAt(place, command), input, signal, named);
      const trouble = place.kind === "ssh" ? explainSsh(result, place) : null;
      if (trouble !== null) throw new CutterFailure(`${named}: ${trouble}`);
      return result;
    },
    hold: (command) => holdLocally(commandAt(place, command), place.kind !== "ssh"),
  };
}

/** The local command line that runs the command on that machine. */
export function commandAt(place: HostPlace, command: readonly string[]): readonly string[] {
  switch (place.kind) {
    case "here":
      return command;
    case "namespace":
      return ["ip", "netns", "exec", place.namespace, ...command];
    case "ssh":
      return commandOverSsh(place, command);
    default:
      return place satisfies never;
  }
}

function runLocally(
  [program = "", ...args]: readonly string[],
  input: CommandInput,
  signal: AbortSignal,
  where: string,
): Promise<CommandResult> {
  // In its own session, so that Ctrl-C does not end the command: the controller still needs it to heal.
  const child = spawn(program, args, { stdio: "pipe", ...platform.ownGroup, signal, killSignal: "SIGKILL" });
  // A command may end before it has read all input.
  child.stdin.on("error", () => undefined);
  child.stdin.end(input);
  const output = collect(child);
  return new Promise((resolve, reject) => {
    child.once("error", ({ message }) => {
      closeOutput(child);
      const reason = signal.aborted
        ? `did not end in time. Is the machine reachable? ${slowAdvice()}`
        : `cannot be started (${message}). Is it installed?`;
      reject(new CutterFailure(`${where}: "${program}" ${reason}`));
    });
    child.once("close", (code) => {
      if (output().out.length < outputCharsMax) resolve({ status: code ?? killedStatus, ...output() });
      else
        reject(
          new CutterFailure(`${where}: the output of "${program}" reaches the limit of ${outputCharsMax >> 20} MiB.`),
        );
    });
  });
}

/** The status of a command that was ended by a signal. */
const killedStatus = 128;
const endMsMax = 2_000;

/** @param takesSignal `false` for SSH: a signal would end the client at once, while the remote command is still ending */
function holdLocally([program = "", ...args]: readonly string[], takesSignal: boolean): HeldCommand {
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "pipe"], ...platform.ownGroup });
  child.stdin.on("error", () => undefined);
  const output = collect(child);
  const ended = new Promise<CommandResult>((resolve) => {
    child.once("error", (error) => resolve({ status: 127, out: "", err: error.message }));
    child.once("close", (code) => resolve({ status: code ?? killedStatus, ...output() }));
  });
  return {
    ended,
    async end() {
      child.stdin.end();
      if (takesSignal) child.kill("SIGTERM");
      const timer = setTimeout(() => {
        child.kill("SIGKILL");
        closeOutput(child);
      }, patient(endMsMax));
      await ended;
      clearTimeout(timer);
    },
  };
}

/** Processes that a killed command has started may keep its output open. */
function closeOutput({ stdout, stderr }: ChildProcessWithoutNullStreams): void {
  stdout.destroy();
  stderr.destroy();
}

/** Collects the output of a command, up to `outputCharsMax` for each stream. */
function collect({ stdout, stderr }: ChildProcessWithoutNullStreams) {
  const texts = { out: "", err: "" };
  stdout.setEncoding("utf8").on("data", (text: string) => {
    if (texts.out.length < outputCharsMax) texts.out += text;
  });
  stderr.setEncoding("utf8").on("data", (text: string) => {
    if (texts.err.length < outputCharsMax) texts.err += text;
  });
  return () => texts;
}

/** Far more than the largest file that is read in this way, a board's program. */
const outputCharsMax = 64 << 20;
