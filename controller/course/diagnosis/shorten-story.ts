/** Shortens a long story. */

import type { Sentence } from "../check.ts";

/** A step with its number in the whole story, or the number of steps that are left out here. */
export type StoryRow = (Sentence & { readonly number: number }) | { readonly leftOut: number };

/** Checks remove all steps that a failure does not need, so a story up to `whole` steps has none to spare. */
const kept = { whole: 80, first: 8, last: 24, deeds: 16 };

/** Keeps the beginning, the end with the violation, all causes, and the first steps that have a line of the learner. */
export function shortenStory(story: readonly Sentence[]): readonly StoryRow[] {
  const deeds = new Set(story.filter(({ place }) => place !== null).slice(0, kept.deeds));
  const rows: StoryRow[] = [];
  let leftOut = 0;
  for (const [at, sentence] of story.entries()) {
    const isInMiddle = story.length > kept.whole && at >= kept.first && at < story.length - kept.last;
    if (isInMiddle && sentence.isCause !== true && !deeds.has(sentence)) {
      leftOut += 1;
      continue;
    }
    if (leftOut > 0) rows.push({ leftOut });
    leftOut = 0;
    rows.push({ ...sentence, number: at + 1 });
  }
  return rows;
}
