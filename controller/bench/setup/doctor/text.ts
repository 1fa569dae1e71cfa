/** The doctor's report as text: one line for a group without problems, and a paragraph for each problem. */

import type { Colour, Paint } from "../../../base/paint.ts";
import { count, listed } from "../../../base/words.ts";
import { wrapped } from "../../../experiment/report/text.ts";
import type { Group } from "./examine.ts";
import type { Condition, Finding } from "./finding.ts";

/** The terminal's width and colours. */
export type TextOptions = { readonly columns: number; readonly paint: Paint };

/** The number of findings for each condition. */
export type Tally = Readonly<Record<Condition, number>>;

/** The whole report, with a summary in its last line. */
export function doctorText(groups: readonly Group[], options: TextOptions): string {
  const lines = groups.flatMap((group) => groupLines(group, options));
  const report = groups.map(({ name, findings }) => ({ name, findings: merged(findings) }));
  return `${[...lines, "", summary(tallyOf(report), options.paint)].join("\n")}\n`;
}

/** Counts the findings. */
export function tallyOf(groups: readonly Group[]): Tally {
  const tally = { ok: 0, warning: 0, wrong: 0, unchecked: 0 };
  for (const { findings } of groups) for (const { condition } of findings) tally[condition] += 1;
  return tally;
}

const labels: Readonly<Record<Condition, string>> = {
  ok: "ok",
  warning: "warning",
  wrong: "wrong",
  unchecked: "not checked",
};
const colours: Readonly<Record<Condition, Colour>> = {
  ok: "green",
  warning: "yellow",
  wrong: "red",
  unchecked: "blue",
};
const labelWidth = 13;
const nameWidth = 14;
/** The narrowest text column. */
const columnsMin = 40;

/** The findings that are ok in one line, the others below it. */
function groupLines({ name, findings }: Group, options: TextOptions): readonly string[] {
  const { columns, paint } = options;
  const well = findings.filter(({ condition }) => condition === "ok");
  const indent = " ".repeat(nameWidth);
  const lines = [
    ...(well.length === 0 ? [] : rows(paint("green", labels.ok.padEnd(labelWidth)), wellWords(well), columns)),
    ...well.flatMap(({ remarks }) => remarks.flatMap((remark) => rows(" ".repeat(labelWidth), remark, columns, paint))),
    ...merged(findings.filter(({ condition }) => condition !== "ok")).flatMap((finding) =>
      findingRows(finding, options),
    ),
  ];
  return lines.map((line, at) => `${at === 0 ? paint("bold", name.padEnd(nameWidth)) : indent}${line}`);
}

/** Groups findings with the same text. */
function wellWords(findings: readonly Finding[]): string {
  const alike = [...Map.groupBy(findings, ({ what }) => what)];
  return alike.map(([what, each]) => `${listed([...new Set(each.map(({ where }) => where))])}: ${what}`).join("; ");
}

/** Merges findings with the same text, so that they are reported and counted once. */
function merged(findings: readonly Finding[]): readonly Finding[] {
  const alike = Map.groupBy(findings, ({ condition, what, advice }) => JSON.stringify([condition, what, advice]));
  return [...alike.values()].flatMap((each) => {
    const [first] = each;
    const wheres = [...new Set(each.map(({ where }) => where))];
    // The text is in the singular.
    const where = wheres.length > 1 ? `each of ${listed(wheres)}` : listed(wheres);
    return first === undefined ? [] : [{ ...first, where }];
  });
}

function findingRows({ condition, where, what, advice }: Finding, { columns, paint }: TextOptions): readonly string[] {
  const label = paint(colours[condition], labels[condition].padEnd(labelWidth));
  return rows(label, `${where}: ${[asSentence(what), advice ?? ""].join(" ").trimEnd()}`, columns);
}

/** A label, and a wrapped text beside it. */
function rows(label: string, text: string, columns: number, paint?: Paint): readonly string[] {
  const width = Math.max(columnsMin, columns - nameWidth - labelWidth);
  return wrapped(text, width).map((line, at) => {
    const shown = paint === undefined ? line : paint("dim", line);
    return `${at === 0 ? label : " ".repeat(labelWidth)}${shown}`;
  });
}

function asSentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

function summary({ wrong, warning, unchecked }: Tally, paint: Paint): string {
  const parts = [
    ...(wrong === 0 ? [] : [paint("red", `${wrong} wrong`)]),
    ...(warning === 0 ? [] : [paint("yellow", count(warning, "warning"))]),
    ...(unchecked === 0 ? [] : [paint("blue", `${unchecked} could not be checked`)]),
  ];
  const rest = parts.length === 0 ? "" : ` ${listed(parts)}.`;
  return `${wrong === 0 ? paint("green", "Nothing is wrong.") : "Something is wrong:"}${rest}`;
}
