/** The parts that all HTML reports share. */

import { readFileSync } from "node:fs";
import { type FailureExplanation, sentencesOf } from "../../base/failure-explanation.ts";
import type { StoryLine } from "../../base/story-line.ts";
import { unbrokenHtml } from "../../base/unbroken.ts";
import { seconds } from "../../base/words.ts";
import { type Markup, markup, trusted } from "./markup.ts";

const styleFile = new URL("./report.css", import.meta.url);

/** A name and its value. */
export type Row = readonly [name: string, value: string];

/** A self-contained page, light or dark by the reader's settings. */
export function reportPage(name: string, subtitle: string, verdict: string, content: Markup): string {
  const page = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${name}: ${verdict}</title>
<style>${trusted(readFileSync(styleFile, "utf8"))}</style>
</head>
<body>
<header>
<div><h1>${name}</h1><p>${subtitle}</p></div>
<p class="verdict ${verdict}">${verdict}</p>
</header>
${content}
</body>
</html>
`;
  return unbrokenHtml(page.text);
}

/** How a run was made, and the warnings about it. */
export function factsHtml(facts: readonly Row[], warnings: readonly string[]): Markup {
  const items = facts.map(([name, value]) => markup`<div><dt>${name}</dt><dd>${value}</dd></div>`);
  return markup`<dl class="facts">${items}</dl>${warnings.map((warning) => markup`<p class="warning">${warning}</p>`)}`;
}

/** The fact of when a run started. */
export function madeAt(startedAt: string): Row {
  return ["made", `${startedAt.slice(0, 16).replace("T", " ")} UTC`];
}

export function figuresHtml(figures: readonly Row[]): Markup {
  const rows = figures.map(([name, value]) => markup`<tr><td>${name}</td><td class="number">${value}</td></tr>`);
  return markup`<table class="figures"><tbody>${rows}</tbody></table>`;
}

/** An item of a list with the class `expectations`. */
export function expectationHtml(look: "met" | "unmet" | "open", name: string, detail: string): Markup {
  return markup`<li class="${look}"><b>${name}</b><span>${detail}</span></li>`;
}

/** The section with the three sentences about a failure; `null` without one. */
export function explanationHtml(explanation: FailureExplanation | null): Markup | null {
  if (explanation === null) return null;
  const items = sentencesOf(explanation).map(
    ({ heading, text }) => markup`<li><b>${heading}</b><span>${text}</span></li>`,
  );
  return markup`<section><h2>What went wrong</h2><ol class="explanation">${items}</ol></section>`;
}

/** An item of a list with the class `story`. */
export function storyLineHtml({ atUs, kind, text }: StoryLine): Markup {
  return markup`<li class="${kind}"><time>${seconds(atUs)}</time><span>${text}</span></li>`;
}
