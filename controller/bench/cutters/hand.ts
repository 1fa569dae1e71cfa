/**
 * The driver `hand`: a person pulls cables and plugs them in again. It shows one request at a time, until the boards'
 * connections show that the person has done it. If the cable cannot be observed, the person presses Enter.
 */

import type { Cable, Cutter, Port } from "../../../hardware/bench.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { patient } from "../../base/patience.ts";
import { type CircuitState, CutterFailure, type CutterIdentity, type OpenCutter } from "./cutter.ts";
import type { CutterContext } from "./cutter-context.ts";

/** The deadline of a cut or heal, long enough for an interrupted lesson. */
export const personMsMax = 15 * 60_000;

const checkIntervalMs = 50;
/** How long a change may take to show after Enter: a broker detects a silent board after 1.5 to 3 s, a link needs up to 5 s. */
const observedWithinMs = { both: 4_000, whole: 10_000 } as const;

/** A person can only plug in a cable (`whole`) or pull it (`both`). */
type CableState = "whole" | "both";

/** The next step for the person. */
type Task = { readonly cable: Cable; readonly state: CableState };

/** Opens the cutter. @param out the cables that an earlier run left pulled */
export function openHandCutter(
  cutter: Extract<Cutter, { readonly driver: "hand" }>,
  context: CutterContext,
  out: readonly string[] = [],
): Promise<OpenCutter> {
  return Promise.resolve(new HandCutter(cutter.name, context, out));
}

class HandCutter implements OpenCutter {
  readonly healsByItself = false;
  readonly cutsOneWay = false;
  readonly name: string;
  readonly #context: CutterContext;
  /** The requested state of each cable. The default is `whole`. */
  readonly #wanted = new Map<string, CableState>();
  /** The state of each cable as confirmed by the person. An observed state has priority, unless it is overridden. */
  readonly #reported: Map<string, CableState>;
  /** Cables that the person has declared plugged in, although no connection shows it. */
  readonly #overridden = new Set<string>();
  readonly #closed = new AbortController();
  /** Whether a request has timed out. Later requests then fail without waiting. */
  #hasTimedOut = false;

  constructor(name: string, context: CutterContext, out: readonly string[]) {
    this.name = name;
    this.#context = context;
    this.#reported = new Map(out.map((cable) => [cable, "both"]));
  }

  async cut(cable: Cable, _direction: CutDirection, _leaseMs: number, signal: AbortSignal): Promise<void> {
    await this.#ensure(cable, "both", signal);
  }

  async heal(cable: Cable, signal: AbortSignal): Promise<void> {
    await this.#ensure(cable, "whole", signal);
  }

  async read(cable: Cable): Promise<CircuitState> {
    const state = this.#observed(cable) ?? this.#reported.get(cable.name);
    if (state !== undefined) return await Promise.resolve(state);
    throw new CutterFailure(`The state of the cable ${describeCable(cable)} cannot be observed: look at it.`);
  }

  identify(): Promise<CutterIdentity> {
    return Promise.resolve({
      device: "a person",
      remarks: [
        "A cut or heal takes seconds, not milliseconds.",
        "A cable that was pulled stays out until a person plugs it in.",
      ],
    });
  }

  close(): Promise<void> {
    this.#closed.abort();
    return Promise.resolve();
  }

  /** Shows requests until the cable has this state, and every cable pulled by mistake is back in. */
  async #ensure(asked: Cable, state: CableState, signal: AbortSignal): Promise<void> {
    const deadline = this.#hasTimedOut ? AbortSignal.abort() : signal;
    this.#wanted.set(asked.name, state);
    if (state === "both") this.#overridden.delete(asked.name);
    for (let task = this.#nextTask(asked); task !== null; task = this.#nextTask(asked)) {
      await this.#carryOut(task, asked, deadline);
    }
    this.#reported.set(asked.name, state);
  }

  /** The next task; `null` if nothing is left to do. A cable that was pulled by mistake comes first. */
  #nextTask(asked: Cable): Task | null {
    const stray = this.#context.bench.cables.find(
      (cable) =>
        cable.cutter.name === this.name && this.#wantedOf(cable) === "whole" && this.#observed(cable) === "both",
    );
    if (stray !== undefined) return { cable: stray, state: "whole" };
    const state = this.#wantedOf(asked);
    return this.#stateOf(asked) === state ? null : { cable: asked, state };
  }

  #wantedOf({ name }: Cable): CableState {
    return this.#wanted.get(name) ?? "whole";
  }

  #stateOf(cable: Cable): CableState {
    return this.#observed(cable) ?? this.#reported.get(cable.name) ?? "whole";
  }

  /** The observed state; `null` if the cable cannot be observed or is overridden. */
  #observed(cable: Cable): CableState | null {
    const observed = this.#context.circuitSeen(cable);
    if (observed === "whole") this.#overridden.delete(cable.name);
    if (observed === null || this.#overridden.has(cable.name)) return null;
    return observed === "whole" ? "whole" : "both";
  }

  /** Resolves when the task is done, or when another one must come first. */
  async #carryOut(task: Task, asked: Cable, deadline: AbortSignal): Promise<void> {
    const { cable, state } = task;
    const isCurrent = (): boolean => {
      const next = this.#nextTask(asked);
      return next?.cable.name === cable.name && next.state === state;
    };
    if (!(await this.#askPerson(this.#describeTask(task, asked), task, isCurrent, deadline))) return;
    if (this.#observed(cable) === null) {
      this.#reported.set(cable.name, state);
      return;
    }
    // The person may have pressed Enter too early or handled another cable, so wait until the change can be observed.
    const untilMs = performance.now() + observedWithinMs[state];
    while (isCurrent() && performance.now() < untilMs && !this.#closed.signal.aborted) {
      await new Promise((resolve) => setTimeout(resolve, checkIntervalMs));
    }
    if (!isCurrent() || !(await this.#askPerson(followUps[state](cable), task, isCurrent, deadline))) return;
    if (state !== "whole") return;
    this.#overridden.add(cable.name);
    this.#reported.set(cable.name, state);
  }

  #describeTask({ cable, state }: Task, asked: Cable): string {
    if (cable.name === asked.name) {
      const request =
        state === "both"
          ? `Pull the cable ${describeCable(cable)}.`
          : `Plug the cable ${describeCable(cable)} back in.`;
      return this.#observed(cable) === null ? `${request} Then press Enter.` : request;
    }
    const isPullPending = this.#wantedOf(asked) === "both" && this.#stateOf(asked) === "whole";
    const found = isPullPending ? `was pulled; ${asked.name} was asked for` : "is out as well";
    // Pulling this computer's own cable looks the same as pulling the broker's.
    const isAtBroker = this.#context.bench.brokers.some(({ node }) => cable.ends.some((end) => end.node === node));
    return `${cable.name} ${found}. Plug the cable ${describeCable(cable)} back in${isAtBroker ? ", or this computer's own" : ""}.`;
  }

  /**
   * Shows a request while it is current. Resolves with `true` if the person pressed Enter.
   *
   * @throws {CutterFailure} if there is no person, or the request times out
   */
  async #askPerson(request: string, task: Task, isCurrent: () => boolean, deadline: AbortSignal): Promise<boolean> {
    const shown = { cable: task.cable.name, to: task.state === "both" ? "pull" : "plugIn" } as const;
    const outdated = new AbortController();
    const timer = setInterval(() => {
      if (!isCurrent()) outdated.abort();
    }, checkIntervalMs);
    try {
      const signal = AbortSignal.any([outdated.signal, deadline, this.#closed.signal]);
      const answer = signal.aborted ? "outdated" : await this.#context.person.ask(request, signal, shown);
      if (this.#closed.signal.aborted) throw new CutterFailure(`The cutter ${this.name} is closed.`);
      const change = task.state === "both" ? "pulled" : "plugged in";
      this.#hasTimedOut = isCurrent() && deadline.aborted;
      if (this.#hasTimedOut)
        throw new CutterFailure(
          `The cable ${task.cable.name} was not ${change} within ${patient(personMsMax) / 60_000} minutes.`,
        );
      if (answer === "declined" && isCurrent())
        throw new CutterFailure(`The cable ${task.cable.name} was not ${change}: the request was withdrawn.`);
      if (answer === "absent" && isCurrent())
        throw new CutterFailure(`The cable ${task.cable.name} was not ${change}: there is no person at a terminal.`);
      return answer === "entered";
    } finally {
      clearInterval(timer);
    }
  }
}

/** The requests after Enter, if no change was observed. */
const followUps = {
  both: (cable: Cable) =>
    `The cable ${cable.name} still carries data. Pull it out at one end: ${describeCable(cable)}.`,
  whole: (cable: Cable) =>
    `Nothing comes over the cable ${cable.name} yet. Push its plug in until it clicks, and look for the light beside it. ` +
    "Press Enter again to go on without it.",
} as const;

function describeCable({ name, ends }: Cable): string {
  const place = ({ node, port }: Port): string => `${node}:${port}`;
  return `${name} (${place(ends[0])} to ${place(ends[1])})`;
}
