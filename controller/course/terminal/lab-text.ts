/** What learners read in the terminal. */

import { printable } from "../../../device/printable.ts";
import type { Paint } from "../../base/paint.ts";
import { count, listed } from "../../base/words.ts";
import { wrapped } from "../../experiment/report/text.ts";
import { cluesOf, type Sentence } from "../check.ts";
import { shortenStory } from "../diagnosis/shorten-story.ts";
import type { Grade, LabFailure } from "../grade.ts";
import type { Hint } from "../hint.ts";
import type { Lab, LabCheck } from "../lab.ts";
import type { Mistake } from "../script/learner.ts";
import type { Instruction } from "../steps/instruction.ts";
import { excerptsOf, isChanged } from "../steps/listing.ts";
import { ticksOf } from "../steps/ticks.ts";
import type { Print } from "../trace/trace.ts";

/** The terminal, and the learner's code. */
export type Page = {
  readonly columns: number;
  readonly paint: Paint;
  /** The text of a line such as `tell.ts:12`. */
  readonly lineAt: (place: string) => string | null;
};

/** The question of a lab, with its choices. */
export function questionText({ number, title, minutes, question }: Lab, { columns, paint }: Page): string {
  const choices = Object.entries(question.choices).map(([key, text]) => `  ${paint("bold", key)}  ${text}\n`);
  return (
    `${paint("bold", `Lab ${number}: ${title}`)}  ${paint("dim", `about ${minutes} minutes`)}\n\n` +
    `${paragraphs(question.text, columns)}\n${choices.join("")}`
  );
}

/** The run that answers the question. */
export function answerText({ question }: Lab, failure: LabFailure, prediction: string | null, page: Page): string {
  const predicted =
    prediction === null ? "" : `You predicted: ${question.choices[prediction]}. This is what happens:\n\n`;
  // A run of a stage has no picture.
  const run =
    failure.rule === undefined
      ? pictureOf(failure, page)
      : `${storyOf(failure, page)}${paragraphs(failure.problem, page.columns)}\n`;
  return `${predicted}${run}${paragraphs(question.answer, page.columns)}`;
}

/** The result of a grade: one failure, or what holds. */
export function gradeText(lab: Lab, { results, failure }: Grade, page: Page): string {
  const { paint, columns } = page;
  if (failure === null) {
    const names = lab.checks.map(({ name }) => name);
    const width = Math.max(...names.map((name) => name.length));
    const lines = results.map(
      ({ summary, picture = [] }, place) =>
        `${paint("green", "✓")} ${names[place]?.padEnd(width)}  ${summary}\n${pictureOf({ picture }, page)}`,
    );
    return lines.join("");
  }
  const check = lab.checks.find((each) => each.check === failure.check);
  return (
    `${paint("red", "✗")} ${paint("bold", `${check?.name}`)}: ${failure.promise ?? check?.promise}\n` +
    `  ${paint("dim", failure.found)}\n\n` +
    pictureOf(failure, page) +
    storyOf(failure, page) +
    (failure.place ? `${sourceText(failure.place, page)}\n` : "") +
    `${wrapped(failure.problem, columns).join("\n")}\n\n` +
    (failure.rule === undefined ? "" : `${paragraphs(`Check this rule. ${failure.rule}`, columns)}\n`) +
    `${lab.checks.map((each) => markOf(each, results, paint)).join("  ")}\n`
  );
}

/** The first instruction that does not hold, and why. Empty if no step check has found anything. */
export function openStepText(instructions: readonly Instruction[], failure: LabFailure | null, page: Page): string {
  const { current, finding } = ticksOf(instructions, failure);
  if (finding === null) return "";
  const text = `Your next step is "${instructions[current]?.title}". Not yet: ${printable(finding.text)}.`;
  return `\n${paragraphs(text, page.columns)}`;
}

/** A mistake that prevents the code from running. */
export function mistakeText({ problem, place, output = [] }: Mistake, page: Page): string {
  const { paint, columns } = page;
  const cross = paint("red", "✗");
  const lines = output.map((line) => `    ${printable(line)}\n`).join("");
  const text = paragraphs(problem, columns) + (lines === "" ? "" : `\n${lines}`);
  if (place === null) return `${cross} ${text}`;
  return `${cross} ${sourceText(place, page)}\n\n${text}`;
}

/** A hint, with its number. */
export function hintText({ text }: Hint, number: number, { paint, columns }: Page): string {
  return `\n${paint("yellow", `Hint ${number}`)}\n${paragraphs(text, columns)}`;
}

/** An instruction, with the model's changes for it. */
export function stepCodeText({ title, text, code }: Instruction, { paint, columns }: Page): string {
  const painted = (line: string) => (isChanged(line) ? paint(line.startsWith("+") ? "green" : "red", line) : line);
  const excerpts = excerptsOf(code).map((lines) => lines.map(painted).join("\n"));
  return `\n${paint("yellow", `Model answer: ${title}`)}\n${paragraphs(text, columns)}\n${excerpts.join("\n …\n")}\n`;
}

/** How to attach a debugger to a run that stops at `places`, such as `tell.ts:12`. */
export function debuggerText(address: string, places: readonly string[], { columns }: Page): string {
  const stops = places.length > 0 ? `at ${listed(places)}` : "where your functions begin";
  const inChrome = address.replace("ws://", "devtools://devtools/bundled/js_app.html?v8only=true&panel=sources&ws=");
  // Addresses are not wrapped, so that they can be copied.
  return (
    paragraphs(`The failing run waits for a debugger, and stops ${stops}.`, columns) +
    `Paste this into Chrome's address bar:\n  ${inChrome}\nOr attach VS Code to this "websocketAddress":\n  ${address}\n`
  );
}

/** Wraps each paragraph of a text from `lab.yaml`. */
export function paragraphs(text: string, columns: number): string {
  const parts = text.trim().split(/\n{2,}/);
  const width = Math.min(columns, 100);
  return `${parts.map((part) => wrapped(part.replaceAll("\n", " "), width).join("\n")).join("\n\n")}\n`;
}

function pictureOf({ picture }: Pick<LabFailure, "picture">, { columns }: Page): string {
  const lines = picture.map((line) => `    ${printable(line)}`);
  // A wrapped picture is worse than none, and the story has the same information.
  if (lines.length === 0 || lines.some((line) => line.length > columns)) return "";
  return `${lines.join("\n")}\n\n`;
}

function storyOf(failure: LabFailure, page: Page): string {
  const { story, prints, earlierPrints = 0 } = failure;
  const blocks = [
    stepLines(story, page),
    ...cluesOf(failure).map(({ title, steps }) => [`  ${title}`, ...stepLines(steps, page, "-")]),
    printLines(prints, earlierPrints, page),
  ];
  return blocks.map((lines) => (lines.length === 0 ? "" : `${lines.join("\n")}\n\n`)).join("");
}

const indent = "     ";

/** Steps with their numbers, or with `mark`. A step's source line stands beside it if that fits, and otherwise below. */
function stepLines(story: readonly Sentence[], { columns, paint, lineAt }: Page, mark?: string): readonly string[] {
  const room = columns - indent.length;
  const placeWidth = story.reduce((widest, { place }) => Math.max(widest, place?.length ?? 0), 0);
  const fits = (text: string) => text.length + placeWidth + 2 <= room;
  const width = story.reduce((widest, { text }) => (fits(text) ? Math.max(widest, text.length) : widest), 0);
  const source = (place: string, left: number) => {
    const code = lineAt(place) ?? "";
    return paint("cyan", place) + (place.length + code.length + 2 > left ? "" : `  ${paint("dim", code)}`);
  };
  return shortenStory(story).map((row) => {
    if ("leftOut" in row) return `${indent}(${count(row.leftOut, "more step")})`;
    const [label, text] = [`${(mark ?? String(row.number)).padStart(3)}  `, printable(row.text)];
    if (row.place === null) return label + text;
    if (fits(text)) return `${label}${text.padEnd(width)}  ${source(row.place, room - width - 2)}`;
    return label + [...wrapped(text, room), source(row.place, room)].join(`\n${indent}`);
  });
}

function printLines(prints: readonly Print[], earlier: number, { paint }: Page): readonly string[] {
  if (prints.length === 0) return [];
  const lines = prints.flatMap(({ node, step, stepNumber, text }, at) => [
    ...(stepNumber === prints[at - 1]?.stepNumber ? [] : [indent + paint("dim", printable(`${node} ${step}:`))]),
    ...text.split("\n").map((line) => `${indent}  ${printable(`${node} | ${line}`)}`),
  ]);
  return [
    `  Your code printed in this run${earlier === 0 ? "" : `, after ${count(earlier, "earlier line")}`}:`,
    ...lines,
  ];
}

function sourceText(place: string, { paint, lineAt }: Page): string {
  const code = lineAt(place);
  return `${paint("cyan", place)}${code === null ? "" : `   ${paint("bold", code)}`}`;
}

function markOf({ check, name }: LabCheck, results: Grade["results"], paint: Paint): string {
  const result = results.find((each) => each.check === check);
  if (result === undefined) return paint("dim", `· ${name}`);
  return result.isPassed ? `${paint("green", "✓")} ${name}` : `${paint("red", "✗")} ${name}`;
}
