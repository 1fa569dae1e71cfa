/** Runs a story in this thread. */

import { mutants } from "../../../sim/mutants.ts";
import { pathOf } from "../../course/syllabus/course.ts";
import { readCourse } from "../../course/syllabus/read-course.ts";
import { readOffered } from "../site.ts";
import { filmed } from "../tab/rules/failing-runs.fixture.ts";
import { stories } from "./all.ts";
import { readUnlisted } from "./files.ts";
import { nodeStories } from "./nodes/all.ts";
import type { Story } from "./story.ts";
import { type ToldStep, tell } from "./tell.ts";

export const embedded = { ...readOffered(), unlisted: readUnlisted(), mutants, contained: [] };

/** In the order of the course. */
export const storyList = pathOf(readCourse()).flatMap(({ story: id, title }) =>
  id === undefined ? [] : [{ id, title }],
);

export function told(story: Story): Promise<readonly ToldStep[]> {
  return tell(story, embedded, filmed);
}

export async function stepsOf(id: string) {
  return id in stories ? await told(stories[id]) : [...nodeStories[id]()];
}

/** All that a reader reads, with the moments. */
export function transcriptOf(steps: readonly ToldStep[]): string {
  const lines = steps.flatMap(({ title, text, atUs, act, predict }, place) => [
    `${place + 1}. ${title}${atUs === undefined ? "" : ` (${atUs / 1_000} ms)`}`,
    ...(predict === null ? [] : [`   ${predict.question}`]),
    ...(predict?.choices ?? []).map((choice, at) => `   [${at === predict?.outcome ? "x" : " "}] ${choice}`),
    ...(act === null ? [] : [`   ${act.prompt} <${act.button}: ${act.name ?? "click"} ${act.target}>`]),
    `   ${text}`,
  ]);
  return `${lines.join("\n")}\n`;
}
