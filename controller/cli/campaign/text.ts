/** The result of a campaign as text: a table of figures and, if a seed failed, its faults and how to reproduce it. */

import type { Replication } from "../../../hardware/model.ts";
import { situations as allSituations } from "../../../sim/checks/situations.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import type { Paint } from "../../base/paint.ts";
import { capitalized, count, grouped } from "../../base/words.ts";
import { isHostileSeed } from "../../experiment/fuzz/seed.ts";
import type { Strength } from "../../experiment/fuzz/strength.ts";
import type { Totals } from "../../experiment/fuzz/totals.ts";
import { outcomesText, wrapped } from "../../experiment/report/text.ts";
import type { Campaign, FailureReport } from "../../runs/campaign/results.ts";

/** The table of figures, then the failures. */
export function campaignText(campaign: Campaign, paint: Paint, columns: number): string {
  const { totals, failures, wallSeconds, cores, from, interrupted, replication } = campaign;
  const { virtualSeconds, busySeconds, operations, messages } = totals;
  const asked = operations.ok + operations.fail + operations.info;
  const rows: readonly (readonly [string, string])[] = [
    ["replication", replication === "both" ? "push and pull, four seeds each in turn" : replication],
    ["virtual time", `${grouped(virtualSeconds)} s in ${wallSeconds.toFixed(1)} s`],
    [
      "speed-up",
      `${grouped(virtualSeconds / wallSeconds)} times real time; ${grouped(busySeconds === 0 ? 0 : virtualSeconds / busySeconds)} on each of ${count(cores, "core")}`,
    ],
    ["events", grouped(totals.events)],
    ["operations", `${grouped(asked)}: ${outcomesText(operations)}`],
    ["elections", grouped(totals.elections)],
    [
      "messages",
      `${grouped(messages.published)}: ${grouped(messages.lost)} lost, ${grouped(messages.duplicated)} duplicated, ${grouped(messages.late)} late, ${grouped(messages.stale)} stale`,
    ],
    ["faults", faultsText(totals)],
    ["situations", situationsText(totals)],
    ["losses", lossesText(totals)],
    ["core alone", hostileText(totals)],
    ["fingerprint", totals.fingerprint],
  ];
  const labelWidth = Math.max(...rows.map(([label]) => label.length)) + 2;
  const table = rows.flatMap(([label, text]) =>
    wrapped(text, columns - labelWidth - 3).map(
      (part, at) => `  ${paint("dim", (at === 0 ? label : "").padEnd(labelWidth))}${part}`,
    ),
  );
  // After Ctrl-C, the seeds that ran can have gaps.
  const range = totals.seeds === 0 || interrupted ? "" : `, from ${from} to ${from + totals.seeds - 1}`;
  const lines = [`${headline(campaign, paint)}  ${count(totals.seeds, "seed")}${range}`, "", ...table];
  if (totals.undecided.length > 0) lines.push("", ...undecidedLines(totals.undecided, columns));
  if (interrupted) lines.push("", "Stopped before the end: these are the results so far.");
  if (failures.length > 0) lines.push("", ...failureLines(failures, paint, columns));
  return `${lines.join("\n")}\n`;
}

function headline({ totals, failures }: Campaign, paint: Paint): string {
  if (failures.length > 0) return paint("bold", paint("red", `${grouped(failures.length)} FAILED`));
  return totals.undecided.length > 0
    ? paint("bold", paint("yellow", "UNDECIDED"))
    : paint("bold", paint("green", "CLEAN"));
}

/** The mutants that the same seeds catch and miss. */
export function strengthText(strength: Strength, seeds: number, columns: number): string {
  const { mutants, caught, missed, seeds: tried } = strength;
  const which = tried < seeds ? `the first ${tried} of these seeds` : "these seeds";
  const known = `${which} catch ${caught} of ${mutants} mutants`;
  const text = missed.length === 0 ? `${known}.` : `${known}; they miss ${missed.join(", ")}.`;
  return `${indented(capitalized(text), columns).join("\n")}\n`;
}

/** The first failure, while the campaign still runs. */
export function earlyFailureText(failure: FailureReport, paint: Paint, columns: number): string {
  return `${findingLines(failure, paint, columns).join("\n")}\n\n`;
}

/** What follows it. Shrinking may have changed the details. */
export function earlyStepsText({ seed, faults, detail, command }: FailureReport, columns: number): string {
  const lines = [...faultLines(seed, faults), ...indented(detail, columns), "", `  ${command}`];
  return `${lines.join("\n")}\n\nThe campaign goes on; Ctrl-C ends it.\n\n`;
}

function findingLines(failure: FailureReport, paint: Paint, columns: number): readonly string[] {
  return [
    `${paint("red", `Seed ${failure.seed}`)}${withPull(failure)}: ${failure.by}`,
    ...indented(failure.detail, columns),
  ];
}

function indented(text: string, columns: number): readonly string[] {
  return text.split("\n").flatMap((line) => wrapped(line, columns - 3).map((part) => `  ${part}`));
}

function situationsText({ situations }: Totals): string {
  const reached = Object.entries(situations).toSorted(([, one], [, other]) => one - other);
  const [rarest] = reached;
  const missing = allSituations.filter((name) => situations[name] === undefined);
  const rare = rarest === undefined ? "" : `; the rarest in ${count(rarest[1], "seed")}: ${rarest[0]}`;
  const never = missing.length === 0 ? rare : `; not reached: ${missing.join(", ")}`;
  return `${reached.length} of ${allSituations.length} reached${never}`;
}

function lossesText({ allowedLosses: { seeds, records } }: Totals): string {
  if (seeds === 0) return "no acknowledged record";
  return `${count(records, "acknowledged record")} in ${count(seeds, "seed")} whose weak settings allow that`;
}

function hostileText({ hostile: { seeds, schedules, steps, busySeconds } }: Totals): string {
  if (seeds === 0) return "no seed";
  const speed = `${grouped(steps / busySeconds)} a second on a core`;
  return `${count(seeds, "seed")}: ${count(schedules, "hostile schedule")}, ${count(steps, "step")}; ${speed}`;
}

function faultsText({ faults }: Totals): string {
  const kinds = Object.entries(faults).toSorted(([, one], [, other]) => other - one);
  const sum = kinds.reduce((total, [, times]) => total + times, 0);
  return `${grouped(sum)}${sum === 0 ? "" : `: ${kinds.map(([kind, times]) => `${kind} ${grouped(times)}`).join(", ")}`}`;
}

const seedsShownMax = 10;

function undecidedLines(seeds: readonly number[], columns: number): readonly string[] {
  const rest = seeds.length - seedsShownMax;
  const shown = `${seeds.slice(0, seedsShownMax).join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
  const which = count(seeds.length, "seed");
  return wrapped(`The checker could not decide the history of ${which} within its limits: ${shown}.`, columns);
}

function failureLines(failures: readonly FailureReport[], paint: Paint, columns: number): readonly string[] {
  const [first, ...others] = failures;
  if (first === undefined) return [];
  const lines = [
    ...findingLines(first, paint, columns),
    ...faultLines(first.seed, first.faults),
    "",
    `  ${first.command}`,
    ...runLines(first.run),
  ];
  if (others.length === 0) return lines;
  const shown = others.slice(0, seedsShownMax).map((other) => `  seed ${other.seed}${withPull(other)}: ${other.by}`);
  const rest = others.length - seedsShownMax;
  return [...lines, "", "Also failed:", ...shown, ...(rest > 0 ? [`  and ${rest} more`] : [])];
}

/** Marks a seed that ran with pull replication. */
export function withPull({ replication }: { readonly replication: Replication }): string {
  return replication === "pull" ? ", with pull" : "";
}

/** The commands that show and repeat a stored run; none if it could not be stored. */
export function runLines(run: string | null): readonly string[] {
  return run === null ? [] : [`  ${adrift} open ${commandText([run])}`, `  ${adrift} replay ${commandText([run])}`];
}

/** The faults that are left after shrinking; for a hostile seed, the steps. */
export function faultLines(seed: number | null, faults: readonly string[] | null): readonly string[] {
  if (seed === null || faults === null) return [];
  if (faults.length === 0) return ["  It needs no fault: the seed alone reproduces it."];
  const how = isHostileSeed(seed)
    ? `The core alone fails after ${count(faults.length, "step")}`
    : `It fails with ${count(faults.length, "fault")}`;
  return [`  ${how}:`, ...faults.map((fault) => `    ${fault}`)];
}
