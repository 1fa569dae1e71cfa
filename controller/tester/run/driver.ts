/** Advances the time of a run: from event to event in virtual time, or in real time without the stalls of the machine. */

import { seconds } from "../../base/words.ts";
import type { AwaitChange } from "../../check/raft/awaits.ts";
import { isLibrary, type Library } from "../../check/raft/wording.ts";
import type { MachineStall } from "../../experiment/run-result.ts";
import { voiding } from "../programs/doubt.ts";
import { EndlessTurn } from "../programs/failures.ts";
import type { GoroutineDelay, HostListener, StartHost } from "../programs/host-listener.ts";
import { type Guard, Interrupted } from "../programs/modules/guard.ts";
import type { NodeDirectories } from "../world/disk/node-directory.ts";
import type { DirectedSettings } from "./director.ts";
import { type MachineWatch, watchMachine } from "./machine-watch.ts";
import { MemoryWatch } from "./memory-watch.ts";
import { Run } from "./run.ts";

/** How the caller follows and stops a run. */
export type RunWatcher = {
  /** Called several times a second, with the time since the clients started, up to the time limit, and the time beyond it. */
  onProgress(doneUs: number, finishingUs?: number): void;
  isInterrupted(): boolean;
};

const watchEveryMs = 50;
/** A timer takes at least 1 ms, ten times as long as a message to a client or a service. Shorter waits use none. */
const shortWaitUs = 100;
/** The virtual time between two checks of the run by the driver. */
const sliceUs = 20_000;
const guardedSliceUs = 200_000;
/** A turn that has lasted this long at the guard's limit has used that up almost alone. */
const spinMsMin = 9_000;
/** In virtual time, a run may take this many times as long as it lasts, or `usMin` if that is more. */
const slowness = { factorMax: 50, usMin: 30_000_000 } as const;

/** Thrown if a run would take too much memory or time. The program may still be right. */
export class Abandoned extends Error {}

/** Drives one run. */
export class RunDriver {
  readonly run: Run;
  interrupted = false;
  /** In real time: the longest that an event was overdue since the clients began. */
  lagUs = 0;
  /** What the programs have reported about the limits of the run. */
  readonly caveats = new Set<string>();
  readonly awaits: AwaitChange[] = [];
  /** See `RecordedRun.stuckLock`. */
  readonly stuckLocks = new Set<{ readonly text: string }>();
  /** See `HostListener.onThreads`. */
  hasThreads = false;
  /** What the programs have named in `init_ok`. */
  library: Library | undefined;
  /** `null` unless the program's goroutines can be delayed. */
  delays: GoroutineDelay[] | null = null;
  readonly #guard: Guard | null;
  readonly #isRealTime: boolean;
  readonly #isOfModel: boolean;
  readonly #watcher: RunWatcher;
  readonly #machine: MachineWatch;
  readonly #memory: MemoryWatch;
  readonly #stopWatching: () => void;
  /** The machine's clock at the last check before the clients began. */
  #startUs = 0;
  #watchedMs = 0;
  #failure: Error | null = null;
  #timer: NodeJS.Timeout | undefined;
  /** Resumes `drive` when it is waiting. */
  #continue: () => void = () => undefined;

  /** @param guard For a program in this process, which must be interrupted if it does not end. */
  constructor(
    settings: DirectedSettings,
    startHost: StartHost,
    watcher: RunWatcher,
    guard: Guard | null,
    directories: NodeDirectories | null = null,
  ) {
    this.#guard = guard;
    this.#isRealTime = settings.isRealTime;
    this.#watcher = watcher;
    this.#isOfModel = settings.workload.isUserDefined === true;
    this.#memory = new MemoryWatch(this.#isOfModel);
    const listener: HostListener = {
      onHandshake: (message) => {
        if (isLibrary(message.body["library"])) this.library = message.body["library"];
        for (const step of ["send", "recv"] as const) settings.onMessage?.(step, message, this.run.world.nowUs);
      },
      onReady: (node) => this.#act(() => this.run.isReady(node)),
      onMessage: (node, message) => this.#act(() => this.run.printed(node, message)),
      onFailure: (error) => {
        this.#failure ??= error;
        this.#continue();
      },
      onCaveat: (caveat) => this.caveats.add(caveat),
      onStuck: (text) => {
        const lock = { text };
        this.stuckLocks.add(lock);
        return () => this.stuckLocks.delete(lock);
      },
      onThreads: (canDelay) => {
        this.hasThreads = true;
        if (canDelay) this.delays ??= [];
      },
      lag: () => this.run.lag,
      onDelay: (begun) => {
        const delay: GoroutineDelay = { ...begun, fromUs: this.run.world.nowUs, toUs: null };
        this.delays?.push(delay);
        return () => {
          delay.toUs = this.run.world.nowUs;
        };
      },
      onFileCall: (node, call) => this.run.disks.onFileCall(node, call),
      onBypass: (bypass) => this.run.bypasses.push(bypass),
      onAwait: (node, isAwaiting) => this.awaits.push({ node, atUs: this.run.world.nowUs, isAwaiting }),
      onAnswer: () => this.#continue(),
    };
    this.run = new Run(settings, (start) => startHost(start, listener), directories);
    ({ watch: this.#machine, stop: this.#stopWatching } = watchMachine({ isRough: !settings.isRealTime }));
  }

  get stalls(): readonly MachineStall[] {
    return this.#isRealTime ? this.#machine.stalls : [];
  }

  /**
   * Runs to the end, or until the watcher interrupts.
   *
   * @throws {NodeFailure} if a program fails; {Abandoned}
   */
  async drive(): Promise<void> {
    const { run } = this;
    // Ends each wait in time for the watcher. A timeout for each turn would cost more.
    const ticker = setInterval(() => this.#continue(), watchEveryMs);
    try {
      while (!run.load.isOver && !this.interrupted) {
        const isWaiting = !this.#runWorld();
        if (this.#failure !== null) throw this.#failure;
        run.examine();
        if (run.load.isOver) return;
        if (isWaiting) await this.#waitForProgram();
        else if (this.#isRealTime) await this.#waitForEvent();
        // Also lets the hosts' microtasks run after each slice.
        await this.#watch();
      }
    } finally {
      clearInterval(ticker);
      this.#stopWatching();
      for (const node of run.nodes) run.world.crash(node);
      if (this.interrupted) run.giveUp();
    }
  }

  /** Runs the world for one time slice, with a timeout for in-process programs, which might never return. */
  #runWorld(): boolean {
    if (this.#guard === null) return this.#advance();
    let hasAdvanced = true;
    this.interrupted = !runGuarded(this.#guard, this.run, () => {
      hasAdvanced = this.#advance();
    });
    return hasAdvanced;
  }

  #advance(): boolean {
    const { world, beganAtUs } = this.run;
    const untilUs = this.#untilUs();
    if (this.#isRealTime && beganAtUs !== null) this.lagUs = Math.max(this.lagUs, untilUs - world.queue.nextUs);
    return world.runUntil(untilUs);
  }

  #untilUs(): number {
    const { nowUs, queue } = this.run.world;
    if (this.#isRealTime) return this.#machine.clockUs();
    return Math.max(queue.nextUs, nowUs + (this.#guard === null ? sliceUs : guardedSliceUs));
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

  #waitForProgram(): Promise<void> {
    return new Promise((resolve) => {
      this.#continue = resolve;
    });
  }

  /** In real time, waits until the next event is due, or a program has acted. */
  async #waitForEvent(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#continue = resolve;
      const waitUs = this.run.world.queue.nextUs - this.#untilUs();
      if (waitUs <= shortWaitUs) setImmediate(resolve);
      else this.#timer = setTimeout(resolve, Math.min(Math.ceil(waitUs / 1_000), watchEveryMs));
    });
    clearTimeout(this.#timer);
  }

  async #watch(): Promise<void> {
    const nowMs = performance.now();
    if (nowMs - this.#watchedMs < watchEveryMs) return;
    this.#watchedMs = nowMs;
    this.#checkCosts();
    this.#watcher.onProgress(this.run.doneUs, this.run.load.finishingUs);
    // Ctrl-C within the guard does not reach the watcher.
    this.interrupted ||= this.#watcher.isInterrupted();
    // Signals are handled between turns of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
  }

  #checkCosts(): void {
    const { world, beganAtUs } = this.run;
    const lack = this.#memory.check(world.log);
    // A model's run stops so early that its records can still be judged and stored.
    if (lack !== null && this.#isOfModel) this.run.endVoid(voiding(lack, world.nowUs));
    if (lack !== null) throw new Abandoned(lack);
    const clockUs = this.#machine.clockUs();
    if (beganAtUs === null) this.#startUs = clockUs;
    const takenUs = clockUs - this.#startUs;
    if (takenUs > Math.max(slowness.usMin, slowness.factorMax * world.nowUs)) {
      throw new Abandoned(
        `The run was stopped, because the nodes took ${seconds(takenUs)} for ${seconds(world.nowUs)} of virtual time. Does a ` +
          "frequent timer sleep or compute for long? Let a timer do the waiting, or use --real.",
      );
    }
  }
}

/** Advances a run whose program runs in this process. Returns `false` after Ctrl-C. @throws {Runaway} if that does not end */
export function runGuarded(guard: Guard, run: Run, advance: () => void): boolean {
  try {
    guard(advance);
    return true;
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    if (error.excess === null) return false;
    if (run.isInModel)
      throw new Abandoned(`The run was stopped in generate or step of the model file, after it had ${error.excess}.`);
    // The guard limits many turns together.
    const isSpin = performance.now() - run.turnSinceMs > spinMsMin;
    throw new EndlessTurn(run.turn, `the program has ${error.excess}`, isSpin);
  }
}
