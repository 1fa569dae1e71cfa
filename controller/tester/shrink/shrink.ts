/**
 * Searches for a small variant of a failing run, by leaving out ever shorter stretches of its faults and requests.
 *
 * A variant repeats no recorded request. It keeps only a request's time, client and random numbers, and the generator
 * makes it anew from the variant's own answers and count. So each variant is a run that the generator could have made
 * anyway, and none sends a request that has lost its meaning, such as a release with the token of a missing call.
 */

import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import { endOfWait } from "../../experiment/analysis/machine-stalls.ts";
import type { RunSettings } from "../plan/settings.ts";
import { hangPromise } from "../verdict/hangs.ts";
import type { JudgedRun } from "../verdict/judge.ts";
import { cutAfter, keyOfVariant, type Variant, type VariantRun, variantOf, withEarlyEnd } from "./variant.ts";

/** A variant to run, and some that follow if it passes. */
export type Attempt = { readonly variant: Variant; readonly following: Iterable<Variant> };

/** Receives the run of each attempt, or `null` for one that has passed elsewhere or could not be completed. */
export type Shrinking = Generator<Attempt, void, VariantRun | null>;

type List = "drawn" | "slots";

/** A guess: how long after a write the fault comes that loses it. */
const lossUsMax = 200_000;

/** The search for one failure. The caller may stop it at any time. */
export class Shrinker {
  /** The smallest run so far that fails like the first. */
  smallest: VariantRun;
  /** Describes `smallest`, also while that is the original run. */
  #variant: Variant;
  readonly #tried = new Set<string>();

  constructor(failed: VariantRun, settings: Pick<RunSettings, "durationUs" | "swarm">) {
    this.smallest = failed;
    this.#variant = variantOf(failed.result, settings);
  }

  *search(): Shrinking {
    const whole = { ...this.#variant, slots: this.smallest.result.script?.slots };
    const cuts = endsToTry(this.smallest, whole.durationUs).map((lastUs) => withEarlyEnd(cutAfter(whole, lastUs)));
    // If all pass, only the faults shrink.
    for (const variant of [...cuts, whole]) if (yield* this.#attempt(variant)) break;
    yield* this.#keepShownRequests();
    for (let before: Variant | null = null; before !== this.#variant;) {
      before = this.#variant;
      yield* this.#dropStretches("drawn");
      yield* this.#keepShownRequests();
      yield* this.#dropStretches("slots");
    }
    yield* this.#attempt(withEarlyEnd(this.#variant));
  }

  /** Tries once more without each fault. A search that was stopped early may have left some that no longer matter. */
  *dropSingleFaults(): Shrinking {
    yield* this.#dropEach("drawn", 1);
  }

  /** The calls that an explanation shows often suffice, which saves most attempts. */
  *#keepShownRequests(): Shrinking {
    const { result, judged } = this.smallest;
    const times = shownCalls(judged).map(({ invokedAtUs }) => formatDurationUs(invokedAtUs - (result.beganAtUs ?? 0)));
    // A request may have been sent later than its slot, if its client was busy.
    const draws = result.script?.slots?.filter(({ at }) => times.includes(at)).map(({ draw }) => draw) ?? [];
    const slots = this.#variant.slots?.filter(({ draw }) => draws.includes(draw));
    if (slots !== undefined && slots.length > 0) yield* this.#attempt({ ...this.#variant, slots });
  }

  *#dropStretches(list: List): Shrinking {
    const items = (): readonly unknown[] => this.#variant[list] ?? [];
    for (let size = items().length; size > 0; size = size === 1 ? 0 : Math.ceil(Math.min(size, items().length) / 2)) {
      yield* this.#dropEach(list, size);
    }
  }

  /** Tries without each stretch of this size, the last one first. */
  *#dropEach(list: List, size: number): Shrinking {
    for (let end = this.#variant[list]?.length ?? 0; end > 0; end -= size) {
      yield* this.#attempt(this.#without(list, end - size, end), this.#earlier(list, end - size, size));
    }
  }

  /** The variants without one of the stretches before this place. */
  *#earlier(list: List, place: number, size: number): Iterable<Variant> {
    for (let end = place; end > 0; end -= size) yield this.#without(list, end - size, end);
  }

  #without(list: List, start: number, end: number): Variant {
    const items: readonly unknown[] = this.#variant[list] ?? [];
    return { ...this.#variant, [list]: items.filter((_, place) => place < start || place >= end) };
  }

  *#attempt(variant: Variant, following: Iterable<Variant> = []): Generator<Attempt, boolean, VariantRun | null> {
    const key = keyOfVariant(variant);
    if (this.#tried.has(key)) return false;
    const run = yield { variant, following };
    this.#tried.add(key);
    if (run === null || kindOfFailure(run) !== kindOfFailure(this.smallest)) return false;
    [this.smallest, this.#variant] = [run, variant];
    return true;
  }
}

/**
 * The first broken promise. Requests that hang must have the same type, and a program must end with the same words. A failure
 * of the load must not move into the probes, which would keep a needless fault just to be sent.
 */
export function kindOfFailure({ result, judged }: VariantRun): string | null {
  const wrong = judged.promises.find(({ verdict }) => verdict === "invalid");
  if (wrong === undefined) return null;
  if (result.failure !== null) {
    const phase = result.calls.some(({ isFinal }) => isFinal) ? "ending" : "load";
    // Names, numbers and quoted messages differ between runs.
    return `${phase}: ${result.failure.message.replaceAll(/\{.*|\S*\d\S*/gs, "")}`;
  }
  const phase = result.recovery?.ofModel?.hasProbed === true ? "probes" : "load";
  return `${phase}: ${wrong.name} ${wrong.name === hangPromise ? wrong.calls[0]?.request.type : ""}`;
}

function shownCalls({ promises }: JudgedRun) {
  return promises.find(({ verdict }) => verdict === "invalid")?.calls ?? [];
}

/**
 * When the failure may have been complete, counted from the clients' start. The last time is when it showed. If that was in a
 * final read, the first is shortly after the calls that the read contradicts.
 */
function endsToTry({ result, judged }: VariantRun, durationUs: number): readonly number[] {
  const startUs = result.beganAtUs ?? 0;
  const ends = shownCalls(judged).map((call) => Math.max(call.invokedAtUs, endOfWait(call)) - startUs);
  if (ends.length === 0) return [(result.events.at(-1)?.atUs ?? 0) - startUs];
  const early = ends.filter((endUs) => endUs <= durationUs);
  const isOfFinalRead = early.length > 0 && early.length < ends.length;
  return [...(isOfFinalRead ? [Math.max(...early) + lossUsMax] : []), Math.max(...ends)];
}
