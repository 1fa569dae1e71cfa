/** An open-ended run on a real bench: the user acts on the page, clients work, and a film records everything. */

import { messageOf } from "../../../device/errors.ts";
import { createRandom } from "../../../device/random.ts";
import type { ShownBench } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { UserError } from "../../base/shell.ts";
import { ActionQueue, subjectOf } from "../../bench/action-queue.ts";
import type { Time } from "../../bench/time.ts";
import { type Effect, effectsOf } from "../../experiment/actions.ts";
import { type Act, effectOf } from "../../experiment/acts.ts";
import type { Experiment, Fault } from "../../experiment/model.ts";
import { faultActions } from "../../experiment/planner/fault-actions.ts";
import type { Poller } from "../../experiment/services/poller.ts";
import { onlySimulated, simulatedActs } from "../film/opened.ts";
import { LiveClients } from "./live-clients.ts";
import { LiveRecorder } from "./live-recorder.ts";

/** A fault that was begun on one part of the bench, and has not ended. */
type OpenFault = {
  readonly fault: Fault;
  readonly target: string;
  readonly action: BenchAction;
  readonly undo: BenchAction;
  /** When a cut expires (wall clock, so that time asleep counts too); `null` if it does not. */
  readonly leaseEndsUs: number | null;
};

/** Long enough for a class to discuss a cut, and short enough that a forgotten one does not spoil the next lesson. */
const leaseUs = 300_000_000;
const lookEveryUs = 250_000;
/** How often the film is extended while no page asks for it. */
const updateEveryUs = 1_000_000;
const noticeUs = 15_000_000;

export class LiveRun {
  readonly recorder: LiveRecorder;
  readonly #bench: ShownBench;
  readonly #time: Time;
  readonly #poller: Pick<Poller, "stop">;
  readonly #clients: LiveClients;
  readonly #actions = new ActionQueue(
    (action) => this.#carryOut(action),
    // A person pulls one cable after the other.
    (action) => (this.#isByHand(action) ? "person" : subjectOf(action)),
  );
  /** By the affected part, such as `cable pi-3`. */
  readonly #open = new Map<string, OpenFault>();
  /** The cut cables whose bypass is being confirmed. */
  readonly #suspects = new Set<string>();
  #notice: { readonly text: string; readonly atUs: number } | null = null;
  /** Whether this run is changing the bench right now. */
  #isActing = false;
  #isClosed = false;

  /** Starts to record. The experiment's faults and expectations are ignored. */
  static async start(experiment: Experiment, bench: ShownBench, time: Time): Promise<LiveRun> {
    const recorder = new LiveRecorder(experiment, bench, time);
    const clients = await LiveClients.start({ experiment, bench, time, recorder });
    const run = new LiveRun(bench, time, recorder, clients);
    void run.#watch();
    return run;
  }

  private constructor(bench: ShownBench, time: Time, recorder: LiveRecorder, clients: LiveClients) {
    this.recorder = recorder;
    this.#bench = bench;
    this.#time = time;
    this.#clients = clients;
    this.#poller = recorder.watchServices();
    bench.watchLinks?.((cable, up) => recorder.addEvent({ kind: "link", cable, up }));
  }

  /** Why the latest act failed, or has no effect; `null` if it did not, or if that was long ago. */
  get notice(): string | null {
    return this.#notice !== null && this.recorder.nowUs - this.#notice.atUs < noticeUs ? this.#notice.text : null;
  }

  /** Carries out an act. Resolves with `null` when its effect was observed, or with the reason why it has failed. */
  async act({ name, target }: Omit<Act, "atUs">): Promise<string | null> {
    this.#notice = null;
    const effect = effectOf({ name, target }, this.#bench.bench);
    try {
      if (simulatedActs.includes(name)) throw new UserError(onlySimulated);
      if (effect.kind === "call") await this.#clients.call(effect.operation);
      else if (effect.kind === "begin") await this.#begin(effect.fault);
      else if (effect.kind === "end") await this.#endAll(effect.part);
      return null;
    } catch (error) {
      this.#notice = { text: messageOf(error), atUs: this.recorder.nowUs };
      return this.#notice.text;
    }
  }

  /** Loses this share of the messages from now on. Only the simulator can. */
  async setLoss(lossPpm: number): Promise<void> {
    await this.#endAll("noise");
    if (lossPpm > 0) await this.#begin({ kind: "noise", lossPpm, duplicationPpm: 0, delayPpm: 0, delayUsMax: 0 });
  }

  /** Records a cable change that another program made. @param leaseMs How long until a cut expires. */
  note(action: CableAction, leaseMs: number | null = null): void {
    if (this.#isActing) return;
    const { cable } = action;
    const part = `cable ${cable}`;
    const open = this.#open.get(part);
    if (action.kind === "heal" && open === undefined) return;
    this.recorder.request(action);
    this.recorder.addAction(action, leaseMs === null ? null : leaseMs * 1_000);
    if (action.kind === "heal" && open !== undefined) {
      this.#open.delete(part);
      this.#addStep("end", open);
    } else if (action.kind === "cut") {
      const fault = { kind: "cut", target: { kind: "named", names: [cable] } } as const;
      const begun = { fault, target: cable, action, undo: { kind: "heal", cable }, leaseEndsUs: null } as const;
      this.#open.set(part, begun);
      if (open === undefined) this.#addStep("begin", begun);
    }
  }

  /** Stops the clients and the queries. The caller closes the bench. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#poller.stop();
    await this.#clients.close();
  }

  async #begin(fault: Fault): Promise<void> {
    const { bench } = this.#bench;
    const situation = { bench, view: this.#bench.view(), random: createRandom("live"), times: 0 };
    const { targets, effects } = effectsOf(fault, situation, faultActions);
    if (effects.length === 0) throw new UserError(`This is not on the bench ${bench.name}.`);
    // An act has exactly one effect per target, so the indexes match.
    const begins = effects.map((effect, at) => this.#beginOn(effect, fault, targets[at] ?? ""));
    await Promise.all(begins);
  }

  /** Begins a fault on one part, unless the part has one already. */
  async #beginOn(effect: Effect, fault: Fault, target: string): Promise<void> {
    if (effect.part === null || this.#open.has(effect.part)) return;
    const { part, action, undo } = effect;
    const isLease = action.kind === "cut" && !this.#isByHand(action);
    const open = { fault, target, action, undo, leaseEndsUs: isLease ? this.#time.wallUs() + leaseUs : null };
    this.#open.set(part, open);
    this.recorder.request(action);
    try {
      await this.#actions.add(action);
    } catch (error) {
      if (this.#open.get(part) === open) {
        this.#open.delete(part);
        this.recorder.request(undo);
      }
      throw error;
    }
    this.recorder.addAction(action, isLease ? leaseUs : null);
    this.#addStep("begin", open);
  }

  /** Ends the faults on one part, or all, and plugs in cables that were pulled without a request. */
  async #endAll(part: string | null): Promise<void> {
    const isMeant = (each: string): boolean => part === null || part === each;
    const open = [...this.#open].filter(([each]) => isMeant(each));
    const pulled = this.#bench.bench.cables.filter(
      ({ name }) =>
        isMeant(`cable ${name}`) &&
        !this.#open.has(`cable ${name}`) &&
        this.recorder.cables.now(name)?.observed === "cut",
    );
    await Promise.all([
      ...open.map(([each, fault]) => this.#end(each, fault)),
      ...pulled.map(({ name }) => this.#plugIn(name)),
    ]);
  }

  async #end(part: string, open: OpenFault): Promise<void> {
    this.#open.delete(part);
    this.recorder.request(open.undo);
    try {
      await this.#actions.add(open.undo);
    } catch (error) {
      if (!this.#open.has(part)) {
        this.#open.set(part, { ...open, leaseEndsUs: null });
        this.recorder.request(open.action);
      }
      throw error;
    }
    this.recorder.addAction(open.undo);
    this.#addStep("end", open);
  }

  async #plugIn(cable: string): Promise<void> {
    await this.#actions.add({ kind: "heal", cable });
    this.recorder.addAction({ kind: "heal", cable });
    this.recorder.addEvent({ kind: "link", cable, up: true });
  }

  async #carryOut(action: BenchAction): Promise<void> {
    if (action.kind === "cut") {
      const found = (await this.#bench.bypasses?.predict([action.cable])) ?? [];
      if (found.length > 0) throw new UserError(found.join(" "));
    }
    if (action.kind === "cut" && this.#isByHand(action) && !this.#open.has(`cable ${action.cable}`)) {
      throw new UserError(`The cable ${action.cable} was not pulled: the request was withdrawn.`);
    }
    // A local bench reports the change at once, through `note`.
    this.#isActing = true;
    const done = this.#bench.carryOut(action);
    this.#isActing = false;
    await done;
  }

  /** Ends leases, reports cuts without an effect, and extends the film while no page asks for it. */
  async #watch(): Promise<void> {
    const { recorder } = this;
    while (!this.#isClosed) {
      await this.#time.sleep(lookEveryUs);
      for (const { leaseEndsUs, target, action } of this.#open.values()) {
        if (action.kind === "cut") void this.#reportBypass(action.cable);
        if (leaseEndsUs !== null && this.#time.wallUs() >= leaseEndsUs) void this.act({ name: "heal", target });
      }
      if (recorder.nowUs - recorder.film.summary.endUs >= updateEveryUs) recorder.update();
    }
  }

  async #reportBypass(cable: string): Promise<void> {
    if (this.#suspects.has(cable)) return;
    this.#suspects.add(cable);
    const text = (await this.#bench.bypasses?.confirm(cable)) ?? null;
    this.#suspects.delete(cable);
    if (text !== null) this.#notice = { text, atUs: this.recorder.nowUs };
  }

  #isByHand(action: BenchAction): boolean {
    return (action.kind === "cut" || action.kind === "heal") && this.#bench.pulledByHand.includes(action.cable);
  }

  #addStep(step: "begin" | "end", { fault, target }: OpenFault): void {
    const targets = fault.kind === "noise" ? [] : [target];
    this.recorder.addEvent({ kind: "step", step, fault, targets, isWhole: this.#open.size === 0 });
  }
}

type CableAction = Extract<BenchAction, { readonly kind: "cut" | "heal" }>;
