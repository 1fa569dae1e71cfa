/** Advances the time of a trial: from event to event in virtual time, or in real time. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Host, HostStart } from "../../../sim/nodes/node-host.ts";
import { guarded, Interrupted } from "./guarded.ts";
import { Trial } from "./trial.ts";
import { type HostListener, NodeFailure, type TrialSettings } from "./trial-types.ts";

/** How the caller follows and stops a trial. */
export type Watcher = {
  /** Called several times a second, with the time since the clients started. */
  onProgress(doneUs: number): void;
  isInterrupted(): boolean;
};

/** Starts the program of a node, which reports to the listener. */
export type StartHost = (start: HostStart, listener: HostListener) => Host;

const watchEveryMs = 50;
/** A timer takes at least 1 ms, ten times as long as a message to a client or a service. Shorter waits use none. */
const shortWaitUs = 100;
/** The virtual time between two checks of the trial by the driver. */
const sliceUs = 20_000;
const guardedSliceUs = 200_000;
/** How much real time an in-process program may take for one such slice. */
const turnMsMax = 10_000;

/** Runs one trial. */
export class TrialDriver {
  readonly trial: Trial;
  interrupted = false;
  /** In real time: the longest that an event was overdue since the clients began. */
  lagUs = 0;
  readonly #isGuarded: boolean;
  readonly #isRealTime: boolean;
  readonly #watcher: Watcher;
  readonly #startedMs = performance.now();
  #watchedMs = 0;
  #failure: Error | null = null;
  #timer: NodeJS.Timeout | undefined;
  /** Resumes `run` when it is waiting. */
  #continue: () => void = () => undefined;

  /** @param isGuarded Whether the program runs in this process, and must be interrupted if it does not end. */
  constructor(settings: TrialSettings, startHost: StartHost, watcher: Watcher, isGuarded: boolean) {
    this.#isGuarded = isGuarded;
    this.#isRealTime = settings.isRealTime;
    this.#watcher = watcher;
    const listener: HostListener = {
      onHandshake: (message) => {
        for (const step of ["send", "recv"] as const) settings.onMessage?.(step, message, this.trial.world.nowUs);
      },
      onReady: (node) => this.#act(() => this.trial.isReady(node)),
      onMessage: (node, message) => this.#act(() => this.trial.printed(node, message)),
      onFailure: (error) => {
        this.#failure ??= error;
        this.#continue();
      },
      onAnswer: () => this.#continue(),
    };
    this.trial = new Trial(settings, (start) => startHost(start, listener));
  }

  /**
   * Runs to the end, or until the watcher interrupts.
   *
   * @throws {NodeFailure} if a program fails
   */
  async run(): Promise<void> {
    const { trial } = this;
    try {
      while (!trial.load.isOver && !this.interrupted) {
        const isWaiting = !this.#runWorld();
        if (this.#failure !== null) throw this.#failure;
        trial.examine();
        if (trial.load.isOver) return;
        if (this.#isRealTime || isWaiting) await this.#wait(isWaiting);
        await this.#watch();
      }
    } finally {
      for (const node of trial.nodes) trial.world.crash(node);
      if (this.interrupted) trial.giveUp();
    }
  }

  /** Runs the world for one time slice, with a timeout for in-process programs, which might never return. */
  #runWorld(): boolean {
    const { world } = this.trial;
    const run = () => this.#advance();
    if (!this.#isGuarded) return run();
    try {
      return guarded(turnMsMax, run);
    } catch (error) {
      if (!(error instanceof Interrupted)) throw error;
      if (!error.isTimeout) {
        this.interrupted = true;
        return true;
      }
      const last = world.log.findLast((event) => event.kind === "message" && event.arrivedUs !== null);
      const message = last?.kind === "message" ? ` The last message was ${stringifyExact(last.message)}.` : "";
      throw new NodeFailure(
        `The program did not finish its work within ${turnMsMax / 1_000} s. Is there an endless loop?${message}`,
      );
    }
  }

  #advance(): boolean {
    const { world, beganAtUs } = this.trial;
    const untilUs = this.#untilUs();
    if (this.#isRealTime && beganAtUs !== null) this.lagUs = Math.max(this.lagUs, untilUs - world.queue.nextUs);
    return world.runUntil(untilUs);
  }

  #untilUs(): number {
    const { nowUs, queue } = this.trial.world;
    if (this.#isRealTime) return Math.max(nowUs, Math.round((performance.now() - this.#startedMs) * 1_000));
    return Math.max(queue.nextUs, nowUs + (this.#isGuarded ? guardedSliceUs : sliceUs));
  }

  /** In real time, advances the world to the current time before it runs the action. */
  #act(action: () => void): void {
    try {
      if (this.#isRealTime) this.#advance();
      action();
    } catch (error) {
      this.#failure ??= error instanceof Error ? error : new Error(String(error));
    }
    this.#continue();
  }

  /** Waits for a program or, in real time, for the next event. The wait is short, so that the watcher can interrupt. */
  async #wait(isForProgram: boolean): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#continue = resolve;
      const waitUs = isForProgram ? watchEveryMs * 1_000 : this.trial.world.queue.nextUs - this.#untilUs();
      if (waitUs <= shortWaitUs) setImmediate(resolve);
      else this.#timer = setTimeout(resolve, Math.min(Math.ceil(waitUs / 1_000), watchEveryMs));
    });
    clearTimeout(this.#timer);
  }

  async #watch(): Promise<void> {
    const nowMs = performance.now();
    if (nowMs - this.#watchedMs < watchEveryMs) return;
    this.#watchedMs = nowMs;
    this.#watcher.onProgress(this.trial.doneUs);
    // Ctrl-C during `guarded` does not reach the watcher.
    this.interrupted ||= this.#watcher.isInterrupted();
    // Signals are handled between turns of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
  }
}
