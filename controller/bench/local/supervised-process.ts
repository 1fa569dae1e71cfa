/** A child process that is restarted when it dies by itself, a limited number of times. */

import { type ChildProcess, type Serializable, spawn } from "node:child_process";
import { platform } from "../../../device/board/platform.ts";
import { isObject, type JsonObject } from "../../../device/json.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import type { LogFile } from "./log-file.ts";

/** The settings of a process. */
export type ProcessSettings = {
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** The process reports its start over this channel. Without one, it counts as running once it is spawned. */
  readonly channel?: Channel;
  readonly log: LogFile;
  readonly cleanup: CleanupProcess;
  /** Called when the process starts, stops or dies. */
  onChange(change: ProcessChange): void;
};

/** The use of a process's IPC channel. */
type Channel = {
  /** The first messages to the process after each start. */
  initialMessages?(): readonly Serializable[];
  /** Called with each message of the process. */
  onMessage?(report: JsonObject): void;
};

/** A change of a process. `reason` and `lines` are for people: how it ended, and its last errors. */
export type ProcessChange =
  | { readonly kind: "started" | "stopped" | "paused" | "resumed" }
  /** It died by itself. It is restarted after a delay, unless it died too often. */
  | {
      readonly kind: "died";
      readonly reason: string;
      readonly lines: readonly string[];
      readonly willRestart: boolean;
    };

/** The state of a process. `starting` until it reports its start; `waiting` for a restart; `failed` after too many deaths. */
export type ProcessState = "stopped" | "starting" | "running" | "paused" | "waiting" | "failed";

const restartAfterMs = 1_000;
/** After this many deaths within this time, it is not restarted. */
const deathsMax = 5;
const deathsWithinMs = 30_000;

/** Starts, pauses and ends the process. All methods are idempotent. */
export class SupervisedProcess {
  readonly #settings: ProcessSettings;
  #child: ChildProcess | null = null;
  #gone: Promise<void> = Promise.resolve();
  #state: ProcessState = "stopped";
  #isWanted = false;
  #restart: NodeJS.Timeout | undefined;
  #deathsMs: number[] = [];
  #started = Promise.resolve(false);

  constructor(settings: ProcessSettings) {
    this.#settings = settings;
  }

  get state(): ProcessState {
    return this.#state;
  }

  /** `null` while there is no process. */
  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  /** Resolves with `true` when the process runs, with `false` if it dies before. */
  start(): Promise<boolean> {
    this.#isWanted = true;
    clearTimeout(this.#restart);
    if (this.#child === null) {
      this.#deathsMs = [];
      this.#spawn();
    }
    return this.#started;
  }

  /** Kills the process without a restart. Resolves when it has ended. */
  async kill(): Promise<void> {
    this.#isWanted = false;
    clearTimeout(this.#restart);
    this.#child?.kill("SIGKILL");
    await this.#gone;
    this.#state = "stopped";
  }

  /** Sends SIGTERM, and SIGKILL after `withinMs`. A paused process is resumed first, since it could not react. */
  async terminate(withinMs: number): Promise<void> {
    this.#isWanted = false;
    if (this.#state === "paused") this.#child?.kill("SIGCONT");
    this.#child?.kill("SIGTERM");
    const timer = setTimeout(() => this.#child?.kill("SIGKILL"), withinMs);
    await this.#gone;
    clearTimeout(timer);
    await this.kill();
  }

  pause(): void {
    if (this.#child === null || this.#state === "paused") return;
    this.#child.kill("SIGSTOP");
    this.#state = "paused";
    this.#settings.onChange({ kind: "paused" });
  }

  resume(): void {
    if (this.#child === null || this.#state !== "paused") return;
    this.#child.kill("SIGCONT");
    this.#state = "running";
    this.#settings.onChange({ kind: "resumed" });
  }

  /** Sends a message to the process, if it runs. */
  send(message: Serializable): void {
    // If the process dies before it receives the message, the first messages of its next start repeat it where necessary.
    if (this.#child?.connected === true) this.#child.send(message, () => undefined);
  }

  #spawn(): void {
    const { command, channel, log, cleanup } = this.#settings;
    const [program = "", ...args] = command;
    // Ctrl-C must reach only the controller, which then ends the boards.
    const child = spawn(program, args, {
      ...platform.ownGroup,
      stdio: ["ignore", "pipe", "pipe", ...(channel === undefined ? [] : (["ipc"] as const))],
    });
    this.#child = child;
    this.#state = "starting";
    this.#started = this.#awaitStart(child);
    cleanup.watchChild(child);
    log.follow(child.stdout, child.stderr);
    let failure: string | null = null;
    child.on("error", (error) => {
      failure = error.message;
    });
    this.#gone = new Promise((resolve) => {
      child.once("close", (code, signal) => {
        this.#onGone(failure ?? endOf(code, signal));
        resolve();
      });
    });
    for (const message of channel?.initialMessages?.() ?? []) this.send(message);
  }

  #awaitStart(child: ChildProcess): Promise<boolean> {
    const { channel, onChange } = this.#settings;
    return new Promise((resolve) => {
      const onStarted = (): void => {
        if (this.#state === "starting") this.#state = "running";
        onChange({ kind: "started" });
        resolve(true);
      };
      if (channel === undefined) child.once("spawn", onStarted);
      child.on("message", (report) => {
        if (!isObject(report)) return;
        channel?.onMessage?.(report);
        if (report["type"] === "started" && this.#state !== "stopped") onStarted();
      });
      child.once("close", () => resolve(false));
    });
  }

  #onGone(reason: string): void {
    this.#child = null;
    if (!this.#isWanted) {
      this.#state = "stopped";
      this.#settings.onChange({ kind: "stopped" });
      return;
    }
    const nowMs = performance.now();
    this.#deathsMs = [...this.#deathsMs.filter((deathMs) => nowMs - deathMs < deathsWithinMs), nowMs];
    const willRestart = this.#deathsMs.length < deathsMax;
    this.#state = willRestart ? "waiting" : "failed";
    if (willRestart) this.#restart = setTimeout(() => this.#restartIfGuarded(), restartAfterMs);
    this.#settings.onChange({ kind: "died", reason, lines: this.#settings.log.lastErrors, willRestart });
  }

  /** After the cleanup process has cleaned up, nothing would end a restarted process, and the controller could not exit. */
  #restartIfGuarded(): void {
    if (this.#settings.cleanup.isReleased) this.#state = "stopped";
    else this.#spawn();
  }
}

function endOf(code: number | null, signal: NodeJS.Signals | null): string {
  return signal === null ? `it ended with status ${code}` : `it was ended by ${signal}`;
}
