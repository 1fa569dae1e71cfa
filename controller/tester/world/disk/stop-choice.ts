/**
 * Chooses the file operations at which nodes are stopped.
 *
 * A crash at a random time hardly ever falls into the microseconds between a truncation and its write. But a program has few
 * different such places. A *site* stands for one: the kinds of the last three operations, as in "flush, truncate, write", and whether
 * the node is starting. Each site gets a stop at one of its first two visits, and further ones at growing distances. So a rare site, as in
 * a compaction, is tried when it first occurs, and the node also gets long enough stretches to reach it.
 */

import type { Random } from "../../../../device/random.ts";
import { parseDurationUs } from "../../../../sim/kernel/duration.ts";
import type { RecordedStop } from "../../../experiment/file/schema.ts";

/** `crash` or `power-cut`. */
export type StopKind = RecordedStop["fault"];

/** A moment at which a node could be stopped. */
export type Opportunity = Pick<RecordedStop, "node" | "after"> & {
  readonly atUs: number;
  /** Names no file, since names may be random. */
  readonly site: string;
  readonly phase: "first start" | "start" | "work";
  /** Whether a power cut could change anything. */
  readonly isDirty: boolean;
  /** Whether it follows a write over several sectors, which a power cut could tear in two. */
  readonly canTear: boolean;
};

/** Decides about each opportunity of one run. */
export type StopChoice = {
  /** `label` is the seed of what a power cut does, so that it does not depend on the run's other faults. */
  choose(opportunity: Opportunity): { readonly kind: StopKind; readonly label: string } | null;
  /** The stops that were asked for, and have not happened. */
  readonly missed: readonly RecordedStop[];
};

/** What drawn stops must know of the run. */
export type StopConditions = {
  /** In a series: how many stops this run may have while its nodes work. Their starts get a share of that again. */
  readonly budget?: number | undefined;
  /** Each stop restarts the timers of periodic work, such as a compaction. If set, stops wait for the operations that end such work. */
  readonly isForReplacements?: boolean | undefined;
  /** How many requests have succeeded. */
  successes(): number;
  /** Whether a further node may be down now. */
  mayStop(node: string): boolean;
};

/** A stop finds nothing unless there is acknowledged data to lose. */
const successesBetweenStops = 3;
/**
 * Each stop costs the start of a process, so each phase has limits. Beyond `repeating`, only new sites get a stop, and up to `tearing`
 * writes that can tear. A tear does harm only if it hits the right bytes, so it gets more tries, at shorter distances.
 */
const stopsMax = { repeating: 10, tearing: 18, all: 24 };
/** The shares of a budget. The sites of a start come first, and would leave nothing for the others. */
const budgetShares = { repeating: 0.5, tearing: 0.9, all: 1, ofStarts: 0.15 };
const replacing: readonly Opportunity["after"][] = ["rename", "truncate", "remove"];
/** By this factor, the distance between the stops at one site grows. Some runs leave a node alone for long. */
const growths = [3, 6, 40];

/** The stops of `--nemesis`. */
export class DrawnStops implements StopChoice {
  readonly missed = [];
  readonly #kinds: readonly StopKind[];
  readonly #random: Random;
  readonly #conditions: StopConditions;
  readonly #growth: number;
  /** By kind of stop and site: how many it has had, and how many more visits pass before the next. */
  readonly #sites = new Map<string, { stops: number; visitsLeft: number }>();
  readonly #stops = { "first start": 0, start: 0, work: 0 };
  #successesAtStop = 0;

  constructor(kinds: readonly StopKind[], seed: number, random: Random, conditions: StopConditions) {
    this.#kinds = kinds;
    this.#random = random;
    this.#conditions = conditions;
    this.#growth = growths.at(conditions.budget === undefined ? (seed - 1) % growths.length : 0) ?? 1;
  }

  choose(opportunity: Opportunity): ReturnType<StopChoice["choose"]> {
    const { node, atUs, after, phase, isDirty } = opportunity;
    if (this.#conditions.isForReplacements === true && !(phase === "work" && replacing.includes(after))) return null;
    const successes = this.#conditions.successes();
    const isEarly = phase === "work" && successes < successesBetweenStops;
    if (isEarly || this.#isUsedUp(phase, "all") || !this.#conditions.mayStop(node)) return null;
    // Neither a flush nor a message changes what a crash leaves.
    const useful = this.#kinds.filter((kind) => (kind === "crash" ? after !== "flush" && after !== "send" : isDirty));
    const kind = useful.find((each) => this.#isDue(each, opportunity));
    if (kind === undefined) return null;
    this.#stops[phase] += 1;
    this.#successesAtStop = successes;
    return { kind, label: `${node}/${atUs}` };
  }

  /** Counts a visit. */
  #isDue(kind: StopKind, { phase, site: name, canTear, after }: Opportunity): boolean {
    // Few correct programs send a message before their flush, so a series can afford as many tries there as at a tear.
    const tears = kind === "power-cut" && (canTear || (after === "send" && this.#conditions.budget !== undefined));
    const key = [kind, phase, name, tears].join();
    // A first start happens once, so each of its sites must leave a chance to the later ones.
    const site = this.#sites.get(key) ?? {
      stops: 0,
      visitsLeft: this.#random.between(0, phase === "first start" ? 4 : 2),
    };
    this.#sites.set(key, site);
    site.visitsLeft -= 1;
    if (site.visitsLeft >= 0 || (site.stops > 0 && !this.#mayRepeat(phase, tears))) return false;
    site.stops += 1;
    // What a power cut does is random, so each distance is used twice for it.
    const distance = this.#growth ** (kind === "crash" ? site.stops : Math.ceil(site.stops / 2));
    site.visitsLeft = tears ? site.stops - 1 : this.#random.between(Math.floor(distance / 2), distance);
    return true;
  }

  /**
   * A further stop at a site waits for new successes. The first one does not: an interrupted compaction is often repeated at once,
   * and then not for a long time.
   */
  #mayRepeat(phase: Opportunity["phase"], tears: boolean): boolean {
    const hasWorked = this.#conditions.successes() >= this.#successesAtStop + successesBetweenStops;
    return !this.#isUsedUp(phase, tears ? "tearing" : "repeating") && (hasWorked || phase !== "work");
  }

  #isUsedUp(phase: Opportunity["phase"], limit: keyof typeof stopsMax): boolean {
    const { budget } = this.#conditions;
    const share = budgetShares[limit] * (phase === "work" ? 1 : budgetShares.ofStarts);
    return this.#stops[phase] >= (budget === undefined ? stopsMax[limit] : share * budget);
  }
}

/** The stops in the section `recorded` of an experiment. */
export class RecordedStops implements StopChoice {
  /** Those that are still to come. */
  readonly #open: Set<{ readonly stop: RecordedStop; readonly atUs: number; skipsLeft: number }>;

  constructor(stops: readonly RecordedStop[]) {
    this.#open = new Set(stops.map((stop) => ({ stop, atUs: parseDurationUs(stop.at), skipsLeft: stop.skip ?? 0 })));
  }

  get missed(): readonly RecordedStop[] {
    return Array.from(this.#open, ({ stop }) => stop);
  }

  choose({ node, atUs, after }: Opportunity): ReturnType<StopChoice["choose"]> {
    for (const open of this.#open) {
      if (open.stop.node !== node || open.stop.after !== after || open.atUs > atUs) continue;
      open.skipsLeft -= 1;
      if (open.skipsLeft >= 0) continue;
      this.#open.delete(open);
      return { kind: open.stop.fault, label: `${node}/${open.atUs}` };
    }
    return null;
  }
}
