/** A variant of a run has the same seed, program and bench, but only some of its requests and faults. */

import { objectOr } from "../../../device/json.ts";
import { formatDurationUs, parseDurationUs } from "../../../sim/kernel/duration.ts";
import { count } from "../../base/words.ts";
import { faultsSpelledFor, parseProgramExperiment } from "../../experiment/programs/program-experiment.ts";
import type { DrawnEntry } from "../plan/faults/kinds.ts";
import type { RunSettings } from "../plan/settings.ts";
import type { Slot } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";
import type { JudgedRun } from "../verdict/judge.ts";

/** What differs from the original run. Times count from the clients' start. */
export type Variant = {
  readonly durationUs: number;
  readonly drawn: readonly DrawnEntry[];
  /** Missing if the seed decides when clients send requests, as in the original run. */
  readonly slots?: readonly Slot[] | undefined;
};

/** A judged run. `variant` is missing for the original one. */
export type VariantRun = {
  readonly result: RecordedRun;
  readonly judged: JudgedRun;
  readonly variant?: Variant | undefined;
};

/** How a reported run was derived from that of its seed, and the size of that one. */
export type Shrunk = { readonly variant: Variant; readonly from: RunSize };

/** The requests include the final ones. */
export type RunSize = { readonly requests: number; readonly faults: number };

const secondUs = 1_000_000;

/** The settings that run a variant. Its faults are parsed as an experiment, so `faults.yaml` repeats them exactly. */
export function settingsOfVariant<Settings extends Omit<RunSettings, "seed" | "isRealTime">>(
  original: Settings,
  { durationUs, drawn, slots }: Variant,
): Settings {
  const lists = [...Map.groupBy(drawn, ({ list }) => list)].map(([list, some]) => [
    list,
    some.map(({ fields }) => fields),
  ]);
  const { faults, ...recorded } = Object.fromEntries(lists);
  const text = JSON.stringify({ program: "variant", duration: formatDurationUs(durationUs), faults, recorded });
  const experiment = parseProgramExperiment(text, "faults.yaml");
  return {
    ...original,
    durationUs,
    faults: [],
    hasAllFaults: false,
    onMessage: undefined,
    scheduled: faultsSpelledFor(original.bench, experiment),
    recorded: { ...experiment.recorded, ...(slots && { requests: [...slots] }) },
  };
}

/** The variant that repeats a whole run. In a series, faults add requests, so the seed alone does not determine those. */
export function variantOf(
  { drawn = [], script }: RecordedRun,
  { durationUs, swarm }: Pick<RunSettings, "durationUs" | "swarm">,
): Variant {
  // A model file has no keys of its own for the time around a fault.
  return { durationUs, drawn: drawn.filter(({ list }) => list !== "newKeys"), slots: swarm && script?.slots };
}

/** A text that is the same for equal variants. */
export function keyOfVariant({ durationUs, drawn, slots }: Variant): string {
  return JSON.stringify([durationUs, drawn, slots]);
}

/** The variant without the requests and faults that begin after this time. */
export function cutAfter({ durationUs, drawn, slots }: Variant, lastUs: number): Variant {
  return {
    durationUs,
    drawn: drawn.filter(({ fields }) => timeIn(fields, "at") <= lastUs),
    slots: slots?.filter((slot) => timeIn(slot, "at") <= lastUs),
  };
}

/** The variant that ends at the first full second after its last request and fault. */
export function withEarlyEnd(variant: Variant): Variant {
  const { durationUs, drawn, slots = [] } = variant;
  const lastUs = [...slots, ...drawn.map(({ fields }) => fields)].reduce<number>(
    (latest, fields) => Math.max(latest, timeIn(fields, "at") + timeIn(fields, "for")),
    0,
  );
  const endUs = Math.min(durationUs, secondUs * (Math.floor(lastUs / secondUs) + 1));
  // No experiment is shorter.
  return { ...variant, durationUs: Math.max(secondUs, endUs) };
}

/** How many requests and faults a run had. */
export function sizeOf({ calls, faults }: RecordedRun): RunSize {
  return { requests: calls.length, faults: faults.length };
}

/** `247 requests and 3 faults`. */
export function sizeText({ requests, faults }: RunSize): string {
  return `${count(requests, "request")} and ${count(faults, "fault")}`;
}

function timeIn(fields: object, name: "at" | "for"): number {
  const text = objectOr(fields)[name];
  return typeof text === "string" ? parseDurationUs(text) : 0;
}
