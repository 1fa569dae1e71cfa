/** A process that works for this one, and may hang, crash or fill its heap. Its module calls `joinParent` of `parent.mjs`. */

import { type ChildProcess, type ForkOptions, fork, type Serializable } from "node:child_process";
import { on } from "node:events";
import { fileURLToPath } from "node:url";
import { platform } from "../../../device/board/platform.ts";

/** The program that runs the TypeScript module whose URL is its argument, in a checkout and in the package. */
export const sourceEntry = fileURLToPath(new URL("./entry.mjs", import.meta.url));

/** What `joinParent` needs in a child's environment. */
export const parentEnvironment = { ADRIFT_PARENT: String(process.pid) };

/** Starts a `.ts` or `.mjs` module of Adrift. `env` is added to the environment of this process. */
export function forkModule(module: URL, options: ForkOptions = {}, args: readonly string[] = []): ChildProcess {
  const all = { ...options, env: { ...process.env, ...options.env, ...parentEnvironment } };
  return module.href.endsWith(".ts") ? fork(sourceEntry, [module.href, ...args], all) : fork(module, args, all);
}

/** Exchanges messages with a process that has just been started. */
export class Child<Order extends Serializable, Message> {
  readonly process: ChildProcess;
  /** What ended the process, such as `SIGKILL` or `status 1`; `null` until then, and while its output is still being read. */
  endedWith: string | null = null;
  /** Its exit status; `null` while it runs, and if a signal or an error has ended it. */
  status: number | null = null;
  readonly #hasOwnGroup: boolean;
  readonly #inbox: AsyncIterator<Message[]>;
  readonly #closed: Promise<void>;

  /** With `hasOwnGroup`, it was started with `platform.ownGroup`, and the processes that it starts end with it. */
  constructor(started: ChildProcess, { hasOwnGroup = false } = {}) {
    this.process = started;
    this.#hasOwnGroup = hasOwnGroup;
    this.#inbox = on(started, "message", { close: ["close"] });
    this.#closed = new Promise((resolve) => {
      const close = (cause: string, status: number | null = null): void => {
        if (this.endedWith === null) this.status = status;
        this.endedWith ??= cause;
        resolve();
      };
      started.on("error", ({ message }) => close(message));
      started.on("close", (status, signal) => close(signal ?? `status ${status}`, status));
    });
    if (hasOwnGroup) started.on("exit", () => platform.killGroup(started));
  }

  /** Sending fails only if the process has ended, which `receive` reports. */
  send(order: Order): void {
    if (this.process.connected) this.process.send(order, () => undefined);
  }

  /** The next message; `null` if the process has ended or could not start. */
  async receive(): Promise<Message | null> {
    const next = await this.#inbox.next().catch(() => null);
    return next?.value?.[0] ?? null;
  }

  /** Kills the process at once, and resolves when it has ended. */
  end(): Promise<void> {
    if (this.endedWith !== null || this.process.pid === undefined) return this.#closed;
    if (this.#hasOwnGroup) platform.killGroup(this.process);
    else this.process.kill("SIGKILL");
    return this.#closed;
  }
}
