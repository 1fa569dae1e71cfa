/** `adrift lock`, `adrift elect`: run a command while this client has a lock or leads. */

import { constants, hostname } from "node:os";
import { messageOf } from "../../../device/errors.ts";
import {
  type ConnectedClient,
  type CoordinationSession,
  DefiniteError,
  type Fence,
  type Lock,
} from "../../../device/mqtt/client.ts";
import { BenchFailure } from "../../base/bench.ts";
import { spawnGuarded } from "../../base/child/guarded-command.ts";
import { onEndSignals } from "../../base/interruption.ts";
import { exitStatus, type Shell } from "../../base/shell.ts";
import { type ClusterOptions, findCluster, withClient } from "./find-cluster.ts";

/** The options of these commands. `session` is the session's timeout in milliseconds. */
export type HoldOptions = ClusterOptions & { readonly session: number };

/** What to run, and for which lock or election. */
export type Held = {
  /** A lock: run the command once. An election: run it whenever this client leads, until it ends by itself. */
  readonly kind: "lock" | "elect";
  readonly name: string;
  /** The command and its arguments. */
  readonly command: readonly string[];
};

/** Runs the command while this client has the lock or leads. Exits with the command's status. */
export async function hold(shell: Shell, held: Held, options: HoldOptions): Promise<number> {
  const cluster = await findCluster(shell, options);
  try {
    return await withClient(cluster, options, async (client) => {
      const first = await client.openSession({ timeoutMs: options.session });
      for (let session = first; ; session = await openPatiently(client, options)) {
        const ended = await runInTurn(shell, held, session);
        if (ended !== null && !(ended.isLost && held.kind === "elect")) return ended.status;
        shell.err.write(`Waiting for ${held.name} again.\n`);
      }
    });
  } catch (error) {
    throw error instanceof DefiniteError ? new BenchFailure(error.message) : error;
  }
}

/** Opens a session as soon as the cluster can be reached. */
async function openPatiently(client: ConnectedClient, { session }: HoldOptions): Promise<CoordinationSession> {
  for (;;) {
    try {
      return await client.openSession({ timeoutMs: session });
    } catch (error) {
      // This took the client's whole deadline.
      if (!(error instanceof DefiniteError)) throw error;
    }
  }
}

type Ended = {
  readonly status: number;
  /** The command was stopped because another client may have the lock, and not by a signal to this process. */
  readonly isLost: boolean;
};

/** Waits for the lock, runs the command, and closes the session. Returns `null` if the session expired meanwhile. */
async function runInTurn(shell: Shell, held: Held, session: CoordinationSession): Promise<Ended | null> {
  const { kind, name } = held;
  const waiting = setTimeout(() => {
    if (shell.err.isTerminal) shell.err.write(`Waiting for ${name}, until Ctrl-C.\n`);
  }, patienceMs);
  let isCancelled = false;
  const restore = onEndSignals(() => {
    // A second signal ends a process whose cluster does not answer.
    if (isCancelled) process.exit(exitStatus.unknown);
    isCancelled = true;
    void session.close();
  });
  try {
    const label = { label: `${hostname()}, process ${process.pid}` };
    const lock = await (kind === "lock" ? session.lock(name, label) : session.elect(name, label));
    clearTimeout(waiting);
    restore();
    return await runWhileHeld(shell, held, lock);
  } catch (error) {
    if (isCancelled) return { status: exitStatus.unknown, isLost: false };
    if (session.state === "expired") return null;
    throw error;
  } finally {
    clearTimeout(waiting);
    restore();
    await session.close();
  }
}

const patienceMs = 500;

/** Runs the command, and stops it when the lock is in doubt or this process ends. */
export async function runWhileHeld(
  shell: Pick<Shell, "folder" | "err">,
  { name, command }: Held,
  lock: Pick<Lock, "token" | "fence" | "onState">,
): Promise<Ended> {
  const [program = "", ...args] = command;
  const token = { ADRIFT_TOKEN: String(lock.token), ADRIFT_FENCE: fenceText(lock.fence) };
  const child = spawnGuarded(program, args, { cwd: shell.folder, env: { ...process.env, ...token }, stdio: "inherit" });
  let isInDoubt = false;
  let isSignalled = false;
  const stopListening = lock.onState((state) => {
    if (state === "safe") return;
    isInDoubt = true;
    // Until the session expires, no other client has the lock, so the command has time to end properly.
    const [reason, signal] =
      state === "jeopardy"
        ? (["in doubt: the cluster no longer confirms it", "SIGTERM"] as const)
        : (["lost", "SIGKILL"] as const);
    shell.err.write(`${name} is ${reason}. Stopping the command with ${signal}.\n`);
    child.signal(signal);
  });
  const restore = onEndSignals((signal) => {
    isSignalled = true;
    // A terminal sends Ctrl-C to the command, too.
    if (signal !== "SIGINT" || !process.stdin.isTTY) child.signal(signal);
  });
  try {
    const status = await new Promise<number>((resolve, reject) => {
      child.process.once("error", reject);
      child.process.once("exit", (code, signal) =>
        resolve(code ?? signalStatusBase + constants.signals[signal ?? "SIGKILL"]),
      );
    });
    return { status, isLost: isInDoubt && !isSignalled };
  } catch (error) {
    shell.err.write(`${program} cannot be run: ${messageOf(error)}.\n`);
    return { status: cannotRun, isLost: false };
  } finally {
    stopListening();
    restore();
  }
}

/** The exit status that shells report for a command that was ended by a signal, without the signal's number. */
const signalStatusBase = 128;

/** The exit status that shells report for a command that does not exist. */
const cannotRun = 127;

/** Writes a fence as the command gets it, and as `--fence` takes it: `PATH@TOKEN`. */
function fenceText({ path, czxid }: Fence): string {
  return `${path}@${czxid}`;
}
