/** Renders the result of a trial as a single HTML page. */

import { readFileSync } from "node:fs";
import type { Flight } from "../../sim/nodes/nodes.ts";
import { lossReasons } from "../analysis/trial.ts";
import { isClient, type Quantiles } from "../analysis/trial-costs.ts";
import { grouped, seconds } from "../words.ts";
import { type Markup, markup, trusted } from "./markup.ts";
import { framePlace } from "./page-frame.ts";
import { milliseconds, type ReportedTrial, trialCaveats, trialFigures } from "./trial-figures.ts";
import { trialPlots } from "./trial-plots.ts";
import { bodyText } from "./trial-text.ts";

const styleFile = new URL("./report.css", import.meta.url);

/** Renders the page: the promises, a picture of the messages that show what went wrong, and how to run it again. */
export function renderTrialReport(
  trial: ReportedTrial,
  { name, startedAt, commandLine }: { name: string; startedAt: string; commandLine: string },
): string {
  const { result, judged, seed, realTime } = trial;
  const facts: readonly (readonly [string, string])[] = [
    ["nodes", String(result.nodes.length)],
    ["seed", String(seed)],
    ["time", realTime === null ? "virtual" : "real"],
    ...(realTime === null ? [["fingerprint", result.fingerprint] as const] : []),
    ["made", `${startedAt.slice(0, 16).replace("T", " ")} UTC`],
  ];
  const page = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${name}: ${judged.verdict}</title>
<style>${trusted(readFileSync(styleFile, "utf8"))}</style>
</head>
<body>
<header>
<div><h1>${name}</h1><p>${commandLine}</p></div>
<p class="verdict ${judged.verdict}">${judged.verdict}</p>
</header>
<dl class="facts">${facts.map(([name, value]) => markup`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
${trialCaveats(trial).map((caveat) => markup`<p class="warning">${caveat}</p>`)}
<section><h2>Promises</h2><ul class="expectations">${judged.promises.map(
    ({ name, verdict, reason }) => markup`<li class="${looks[verdict]}"><b>${name}</b><span>${reason}</span></li>`,
  )}</ul>${judged.advice === null ? null : markup`<p>${judged.advice}</p>`}</section>
${lastErrors(trial)}
${trusted(framePlace)}
${judged.story.length === 0 ? null : markup`<section><h2>Messages</h2><div class="scrolled">${diagram(trial)}</div></section>`}
${trialPlots(trial)}
<div class="columns">
<section class="wide"><h2>Faults</h2>${faults(trial)}</section>
<section><h2>Figures</h2>${figuresTable(trial)}</section>
</div>
</body>
</html>
`;
  return page.text;
}

const looks = { valid: "met", invalid: "unmet", unknown: "open" } as const;

function lastErrors({ result: { failure } }: ReportedTrial): Markup | null {
  if (failure === null || failure.lastErrors.length === 0) return null;
  return markup`<section><h2>Its last errors</h2><pre class="command">${failure.lastErrors.join("\n")}</pre></section>`;
}

function figuresTable(trial: ReportedTrial): Markup {
  const { messagesPerOperation, allMessagesPerOperation, requestLatencyMs, stableLatencyMs, ...counts } =
    trialFigures(trial);
  const inWords = (name: string) => name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  const spread = (name: string, quantiles: Quantiles | null) =>
    quantiles === null
      ? []
      : (["median", "p95", "p99", "max"] as const).map((point) => [
          `${name}, ${point}`,
          milliseconds(quantiles[point]),
        ]);
  const rows = [
    ...Object.entries(counts).map(([name, value]) => [inWords(name), grouped(value)]),
    ["msgs-per-op of servers", messagesPerOperation],
    ["msgs-per-op with clients", allMessagesPerOperation],
    ...spread("request latency", requestLatencyMs),
    ...spread("stable latency", stableLatencyMs),
  ];
  return markup`<table class="figures"><tbody>${rows.map(
    ([name = null, value]) => markup`<tr><td>${name}</td><td class="number">${value ?? "none"}</td></tr>`,
  )}</tbody></table>`;
}

function faults({ result: { faults: all, beganAtUs } }: ReportedTrial): Markup {
  if (all.length === 0) return markup`<p>None.</p>`;
  const at = (us: number) => seconds(Math.max(0, us - (beganAtUs ?? 0)));
  return markup`<ol class="story">${all.flatMap(({ text, endText, fromUs, toUs }) => [
    markup`<li class="fault"><time>${at(fromUs)}</time><span>${text}</span></li>`,
    markup`<li class="heal"><time>${at(toUs)}</time><span>${endText}</span></li>`,
  ])}</ol>`;
}

const rowHeight = 34;
const headHeight = 40;
const columnWidth = 130;
const timeWidth = 80;
const textWidth = 480;

/** A column for each participant, time from top to bottom, and an arrow for each message. Lost ones end halfway. */
function diagram({ result, judged: { story } }: ReportedTrial): Markup {
  const involved = new Set(story.flatMap(({ by, message }) => [by, message.dest]));
  const names = [...involved].sort(
    (one, other) =>
      rank(one, result.nodes) - rank(other, result.nodes) || one.localeCompare(other, "en", { numeric: true }),
  );
  const x = (name: string) => timeWidth + names.indexOf(name) * columnWidth + columnWidth / 2;
  const height = headHeight + story.length * rowHeight + 10;
  const right = timeWidth + names.length * columnWidth;
  const lanes = names.map(
    (name) => markup`<text x="${x(name)}" y="20" text-anchor="middle" font-weight="bold">${name}</text>
<line x1="${x(name)}" x2="${x(name)}" y1="${headHeight - 12}" y2="${height}" stroke="currentColor" opacity="0.25"/>`,
  );
  const arrows = story.map((flight, at) =>
    arrow(flight, headHeight + at * rowHeight + rowHeight / 2, x, right, result.beganAtUs ?? 0),
  );
  return markup`<svg width="${right + textWidth}" height="${height}" font-size="13" fill="currentColor" role="img" aria-label="Messages in the order of time">
<defs><marker id="head" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="8" markerHeight="8" orient="auto"><path d="M0 0L8 4L0 8Z" fill="context-stroke"/></marker></defs>
${lanes}${arrows}</svg>`;
}

function arrow(
  { by, message, lost, meant, atUs }: Flight,
  y: number,
  x: (name: string) => number,
  right: number,
  beganAtUs: number,
): Markup {
  const [from, to] = [x(by), x(message.dest)];
  const end = lost === null ? to : (from + to) / 2;
  const colour = lost === null ? "currentColor" : "#d33";
  const cross =
    lost === null
      ? null
      : markup`<text x="${end}" y="${y + 5}" text-anchor="middle" fill="#d33" font-size="18">✕</text>`;
  const why = lost !== null ? `, lost: ${lossReasons[lost]}` : meant !== undefined ? ", a lie" : "";
  return markup`<text x="0" y="${y + 4}" opacity="0.7">${seconds(Math.max(0, atUs - beganAtUs))}</text>
<line x1="${from}" x2="${end}" y1="${y}" y2="${y}" stroke="${colour}" stroke-width="1.5" marker-end="${lost === null ? "url(#head)" : ""}"/>
<circle cx="${from}" cy="${y}" r="3" fill="${colour}"/>${cross}
<text x="${right + 10}" y="${y + 4}">${bodyText(message.body, 60)}${why}</text>`;
}

/** Clients first, then nodes, then services. */
function rank(name: string, nodes: readonly string[]): number {
  return isClient(name) ? 0 : nodes.includes(name) ? 1 : 2;
}
