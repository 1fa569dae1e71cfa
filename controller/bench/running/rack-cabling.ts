/** The cables of an open rack, for `cut`, `heal` and `partition`. Each of their cuts is healed when its time is over. */

import { messageOf } from "../../../device/errors.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import type { ExperimentBench } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { UserError } from "../../base/shell.ts";
import { meansOf } from "../../experiment/planner/means.ts";
import type { CableEvent, Cabling, Cut } from "../local/cabling.ts";
import { type Time, waitUntil } from "../time.ts";

/** What the cabling needs. */
export type RackCablingSettings = {
  readonly rack: Pick<ExperimentBench, "bench" | "carryOut" | "pulledByHand" | "observeCable" | "bypasses">;
  readonly time: Time;
  /** Called for the changes of `cutAll` and `heal`, and when a lease ends. */
  readonly onEvent: (event: CableEvent) => void;
  /** Called when a cut could not be healed at the end of its lease. */
  readonly warn: (sentence: string) => void;
};

/** `endsUs` is on the wall clock, so that time asleep counts. It is `null` for a cut that does not end by itself. */
type Lease = { readonly direction: CutDirection; readonly endsUs: number | null };

/** Cuts and heals with the rack's cutters, and records what is cut. */
export class RackCabling {
  readonly #settings: RackCablingSettings;
  /** The cuts that a cutter has confirmed, until it confirms their heal. */
  readonly #leases = new Map<string, Lease>();
  /** The changes that wait for a board, a cutter or a person. */
  #changes = 0;

  constructor(settings: RackCablingSettings) {
    this.#settings = settings;
  }

  /** The cut cables, including those that a person has pulled without a request. */
  get cuts(): Cabling["cuts"] {
    const { rack, time } = this.#settings;
    const pulled = rack.pulledByHand.filter((cable) => !this.#leases.has(cable) && rack.observeCable(cable) === "cut");
    return [
      ...Array.from(this.#leases, ([cable, { direction, endsUs }]) => {
        const remainingMs = endsUs === null ? null : Math.max(0, Math.round((endsUs - time.wallUs()) / 1_000));
        return { cable, direction, remainingMs };
      }),
      ...pulled.map((cable) => ({ cable, direction: "both" as const, remainingMs: null })),
    ];
  }

  /** Whether no lease runs, and no change is in progress. */
  get isIdle(): boolean {
    return this.#changes === 0 && [...this.#leases.values()].every(({ endsUs }) => endsUs === null);
  }

  /** Carries out any action on the rack. The page acts through this, so that `heal` finds its cuts too. */
  readonly carryOut = async (action: BenchAction): Promise<string | null> => {
    const refusal = await this.#settings.rack.carryOut(action);
    if (action.kind === "heal") this.#leases.delete(action.cable);
    if (action.kind === "cut") {
      const { direction, endsUs } = this.#leases.get(action.cable) ?? { direction: action.direction, endsUs: null };
      this.#leases.set(action.cable, { direction: direction === action.direction ? direction : "both", endsUs });
    }
    return refusal;
  };

  /**
   * Makes all of these cuts, or none. Their time begins with the last one, since a person pulls one cable after the other.
   *
   * @throws {UserError} if a cable has no suitable cutter, another link would bypass it, or its cutter fails
   */
  async cutAll(cuts: readonly Cut[], leaseMs: number): Promise<void> {
    const { rack, time, onEvent } = this.#settings;
    for (const cut of cuts) requireCutter(rack.bench, cut);
    await this.#change(async () => {
      const bypasses = (await rack.bypasses?.predict(cuts.map(({ cable }) => cable))) ?? [];
      if (bypasses.length > 0) throw new UserError(bypasses.join(" "));
      await this.#cutOrUndo(cuts);
    });
    const endsUs = time.wallUs() + leaseMs * 1_000;
    for (const { cable } of cuts) {
      const direction = this.#leases.get(cable)?.direction;
      // Another command has healed it meanwhile.
      if (direction === undefined) continue;
      this.#leases.set(cable, { direction, endsUs });
      onEvent({ kind: "cut", cable, direction, leaseMs });
    }
  }

  /** Heals a cable if it is cut. @throws {UserError} if its cutter fails */
  async heal(cable: string, because: "requested" | "leaseExpired" = "requested"): Promise<void> {
    if (this.cuts.every((cut) => cut.cable !== cable)) return;
    const lease = this.#leases.get(cable);
    if (lease !== undefined) this.#leases.set(cable, { ...lease, endsUs: null });
    await this.#change(() => this.carryOut({ kind: "heal", cable }));
    this.#settings.onEvent({ kind: "healed", cable, because });
  }

  /** Ends each lease when it is due, until `isOver` holds. */
  async keepLeases(isOver: () => boolean): Promise<void> {
    const look = (): boolean => {
      this.#healDue();
      return isOver();
    };
    await waitUntil(look, Number.POSITIVE_INFINITY, this.#settings.time);
  }

  async #cutOrUndo(cuts: readonly Cut[]): Promise<void> {
    const whole = cuts.filter(({ cable }) => !this.#leases.has(cable));
    const outcomes = await Promise.allSettled(cuts.map((cut) => this.carryOut({ kind: "cut", ...cut })));
    const failure = outcomes.find((outcome) => outcome.status === "rejected");
    if (failure === undefined) return;
    const made = whole.filter(({ cable }) => this.#leases.has(cable));
    // Closing the rack tries again, and reports what stays cut.
    await Promise.allSettled(made.map(({ cable }) => this.carryOut({ kind: "heal", cable })));
    throw failure.reason;
  }

  #healDue(): void {
    const { rack, time, warn } = this.#settings;
    for (const [cable, { endsUs }] of this.#leases) {
      if (endsUs === null) continue;
      const isPluggedIn = rack.pulledByHand.includes(cable) && rack.observeCable(cable) === "whole";
      if (!isPluggedIn && time.wallUs() < endsUs) continue;
      this.heal(cable, isPluggedIn ? "requested" : "leaseExpired").catch((error: unknown) => warn(messageOf(error)));
    }
  }

  async #change(work: () => Promise<unknown>): Promise<void> {
    this.#changes += 1;
    try {
      await work();
    } finally {
      this.#changes -= 1;
    }
  }
}

function requireCutter(bench: Bench, { cable, direction }: Cut): void {
  for (const means of bench.cables.filter(({ name }) => name === cable).map((each) => meansOf(bench, each))) {
    if (means.means === null) {
      throw new UserError(
        `The cable ${cable} ${means.why}. Give it a cutter in the bench's file, as in "cutter: hand".`,
      );
    }
    if (direction === "both" || means.cutsOneWay) return;
    throw new UserError(
      `The cutter ${means.cutter.name} cannot cut one direction of ${cable} alone. Leave out --from, or use the cutter firewall or broker.`,
    );
  }
}
