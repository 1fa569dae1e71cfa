/**
 * A run on a netns bench must itself be in a network namespace. The command creates the controller's, starts itself again in
 * it, and forwards signals and the exit status. Each of the two processes has a cleanup process that cleans up if it dies.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { statSync } from "node:fs";
import { Server } from "node:net";
import { join } from "node:path";
import { controllerNode } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { UserError } from "../../base/shell.ts";
import { Commands } from "./ip.ts";
import { sweepNetnsLeftovers, thisRun } from "./leftovers.ts";
import { namespaceFolder, namespaceOf, namespacePrefix, parseNamespace, type RunId } from "./names.ts";
import { asOwnRoot, checkRequirements, isRoot } from "./requirements.ts";

/** The environment variable with the namespace of the inner process. */
const variable = "ADRIFT_NETNS";

/** The signals that are forwarded to the inner process. SIGWINCH reports a new window size. */
const forwardedSignals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT", "SIGWINCH"] as const;

/**
 * Runs this command again in its own network namespace.
 *
 * @param listen Opens a server outside, for programs that cannot reach the namespace. The inner process gets it from
 *   `outerServer`.
 * @returns its exit status; `null` if this is already the inner process, which must do the work
 * @throws {UserError} if this computer does not support it, or the inner process was killed
 */
export async function runInNamespace(listen: (() => Promise<Server>) | null = null): Promise<number | null> {
  if (findOwnRun() !== null) return null;
  checkRequirements();
  const server = listen === null ? null : await listen();
  const signals = new SignalForwarder();
  const run = await thisRun();
  const cleanup = new CleanupProcess();
  cleanup.removeNamespacesOf(namespacePrefix(run));
  const namespace = namespaceOf(run, controllerNode);
  try {
    const prefix = isRoot() ? await createAsRoot(namespace, cleanup) : createAsUser(namespace);
    const { status, signal } = await runIn(namespace, prefix, { signals, cleanup, server });
    if (signal === null) {
      if (signals.isForced) await reportStop(cleanup);
      return status ?? 0;
    }
    if (!signals.received.includes(signal)) {
      throw new BenchFailure(`The process of this run, in the namespace ${namespace}, was ended by ${signal}.`);
    }
  } finally {
    // If it was not handed over, it would keep this process alive.
    server?.close();
    await cleanup.release();
    signals.close();
  }
  // Ends by the same signal, so that the parent process sees it.
  const [signal] = signals.received;
  if (signal !== undefined) process.kill(process.pid, signal);
  return new Promise(() => undefined);
}

/** Creates the namespace. Returns the prefix of a command that runs in it. */
async function createAsRoot(namespace: string, cleanup: CleanupProcess): Promise<readonly string[]> {
  await sweepNetnsLeftovers();
  await new Commands(cleanup).ip([`netns add ${namespace}`]).catch((error: BenchFailure) => {
    throw new UserError(`${error.message}\nIn a container, network namespaces need the option --privileged.`);
  });
  // nsenter keeps the mounts, so that the names of further namespaces are visible outside.
  return ["nsenter", `--net=${join(namespaceFolder, namespace)}`, "--"];
}

/** The prefix of a command that creates the namespace and runs in it. All names are in a private `/run`, and end with the run. */
function createAsUser(namespace: string): readonly string[] {
  const script = `mount -n -t tmpfs tmpfs /run; mkdir ${namespaceFolder}; ip netns attach "$0" $$; exec "$@"`;
  return [...asOwnRoot, "sh", "-ec", script, namespace];
}

/** The server that `runInNamespace` has opened, in the inner process. A socket stays in the network in which it was opened. */
export function outerServer(): Promise<Server> {
  return new Promise((resolve) => {
    process.once("message", (_, server) => {
      if (server instanceof Server) resolve(server);
    });
  });
}

/** After a forced end, the progress bar of the inner process may still be on the terminal. */
async function reportStop(cleanup: CleanupProcess): Promise<void> {
  await cleanup.release();
  const { stderr } = process;
  if (stderr.isTTY) stderr.write("\r\u001b[2K");
  stderr.write("Stopped. All boards, cables and namespaces of this run are removed.\n");
}

/** The run in whose namespace this process is. @throws {BenchFailure} if there is none */
export function ownRun(): RunId {
  const run = findOwnRun();
  if (run !== null) return run;
  throw new BenchFailure("Only a command that has entered a namespace can start a netns bench: see `runInNamespace`.");
}

function findOwnRun(): RunId | null {
  const name = process.env[variable] ?? "";
  const parsed = parseNamespace(name);
  if (parsed?.node !== controllerNode) return null;
  // The variable may have been set by hand, so the namespaces are compared.
  const [there, here] = [join(namespaceFolder, name), "/proc/self/ns/net"].map(identityOf);
  return there !== undefined && there === here ? parsed.run : null;
}

function identityOf(path: string): string | undefined {
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat === undefined ? undefined : `${stat.dev} ${stat.ino}`;
}

type End = { readonly status: number | null; readonly signal: NodeJS.Signals | null };

type Surroundings = {
  readonly signals: SignalForwarder;
  readonly cleanup: CleanupProcess;
  readonly server: Server | null;
};

function runIn(
  namespace: string,
  [program = "", ...options]: readonly string[],
  { signals, cleanup, server }: Surroundings,
): Promise<End> {
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  // Its own session, so that Ctrl-C reaches only this process, which forwards it once.
  const child = spawn(program, [...options, ...again], {
    detached: true,
    stdio: ["inherit", "inherit", "inherit", ...(server === null ? [] : (["ipc"] as const))],
    env: { ...process.env, [variable]: namespace },
  });
  // From then on, only the inner process accepts connections.
  if (server !== null) child.send("server", server, () => server.close());
  cleanup.watchChild(child);
  signals.forwardTo(child);
  return new Promise((resolve, reject) => {
    child.once("error", (error) => reject(new BenchFailure(`"${program}" cannot be started: ${error.message}.`)));
    child.once("exit", (status, signal) => resolve({ status, signal }));
  });
}

/** Forwards signals to a process, including those that arrived before it started. */
class SignalForwarder {
  readonly #received: NodeJS.Signals[] = [];
  #child: ChildProcess | null = null;
  readonly #forward = (signal: NodeJS.Signals): void => {
    if (signal !== "SIGWINCH") this.#received.push(signal);
    this.#child?.kill(signal);
  };

  constructor() {
    for (const signal of forwardedSignals) process.on(signal, this.#forward);
  }

  /** The signals that asked for an end, in order. */
  get received(): readonly NodeJS.Signals[] {
    return this.#received;
  }

  /** Whether Ctrl-C was pressed twice, which does not wait for a regular end. */
  get isForced(): boolean {
    return this.#received.filter((signal) => signal === "SIGINT").length > 1;
  }

  forwardTo(child: ChildProcess): void {
    this.#child = child;
    for (const signal of this.#received) child.kill(signal);
  }

  close(): void {
    for (const signal of forwardedSignals) process.off(signal, this.#forward);
  }
}
