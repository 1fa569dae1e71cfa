/** What reports for a terminal share. Most commands load it, so it imports nothing of the simulator. */

import { printable } from "../../../device/printable.ts";
import { type FailureExplanation, sentencesOf } from "../../base/failure-explanation.ts";
import type { Colour, Paint } from "../../base/paint.ts";
import type { StoryLine } from "../../base/story-line.ts";
import { count, grouped, seconds } from "../../base/words.ts";

/** The layout of a report. */
export type Layout = {
  readonly columns: number;
  readonly paint: Paint;
  /** The maximum number of story lines; the HTML report shows more. */
  readonly linesMax: number;
};

/** The first lines of a story, and those about what went wrong. */
export function storyLines(
  story: readonly StoryLine[],
  endUs: number,
  { columns, paint, linesMax }: Layout,
): readonly string[] {
  const width = seconds(endUs).length + 2;
  const isShown = ({ kind }: StoryLine, at: number): boolean => at < linesMax || kind === "wrong";
  const shown = story.filter(isShown);
  const lines = shown.flatMap((line) => storyLine(line, width, columns, paint));
  const rest = story.length - shown.length;
  return rest > 0 ? [...lines, `${" ".repeat(width)}... and ${count(rest, "more line")} in report.html.`] : lines;
}

const storyColours: { readonly [Kind in StoryLine["kind"]]: Colour | null } = {
  fault: "red",
  heal: "green",
  elected: "bold",
  board: null,
  clients: "cyan",
  wrong: "red",
};

function storyLine({ atUs, kind, text }: StoryLine, width: number, columns: number, paint: Paint): readonly string[] {
  const colour = storyColours[kind];
  return wrapped(text, columns - width - 3).map((part, at) => {
    const time = at === 0 ? paint("dim", seconds(atUs).padStart(width)) : " ".repeat(width);
    return `${time}  ${colour === null ? part : paint(colour, part)}`;
  });
}

/** An empty line and the numbered sentences; no line without an explanation. */
export function explanationLines(explanation: FailureExplanation | null, columns: number): readonly string[] {
  if (explanation === null) return [];
  const lines = sentencesOf(explanation).flatMap(({ text }, place) =>
    wrapped(text, columns - 6).map((part, at) => (at === 0 ? `  ${place + 1}. ${part}` : `     ${part}`)),
  );
  return ["", ...lines];
}

/** The counts of each outcome. Omits `fail` and `info` if they are 0. */
export function outcomesText({ ok, fail, info }: Readonly<Record<"ok" | "fail" | "info", number>>): string {
  const failed = fail === 0 ? "" : `, ${grouped(fail)} failed`;
  return `${grouped(ok)} ok${failed}${info === 0 ? "" : `, ${grouped(info)} of unknown outcome`}`;
}

/** The verdict in capitals and colour. */
export function verdictWord(verdict: "valid" | "invalid" | "unknown", paint: Paint): string {
  const colour = { valid: "green", invalid: "red", unknown: "yellow" } as const;
  return paint("bold", paint(colour[verdict], verdict.toUpperCase()));
}

/** Breaks a text between words into lines of at most `width` characters. */
export function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = "";
  // Keep a number and its unit together, and a quoted command, which the user may copy.
  const joined = printable(text).replaceAll(/"(npx (--no-install )?|node )?[^\s"]*adrift(\.mjs)? [^"]*"/g, (all) =>
    all.replaceAll(" ", "\0"),
  );
  for (const word of joined.split(/ (?!s[.,;:]?(?: |$))/).map((each) => each.replaceAll("\0", " "))) {
    if (line !== "" && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else line = line === "" ? word : `${line} ${word}`;
  }
  return [...lines, line];
}
