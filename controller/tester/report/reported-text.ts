/** Renders the timeline and the story of a learner's Raft for a terminal, as `text.ts` does for our boards. */

import { type Layout, storyLines } from "../../experiment/report/text.ts";
import { endOf, type ReportedRaft, reportedPicture } from "./reported-picture.ts";
import { reportedStoryOf } from "./reported-story.ts";

/** What precedes the verdict; empty without reports. The story of a violation is part of the verdict instead. */
export function reportedText(raft: ReportedRaft, layout: Layout): string {
  const picture = reportedPicture(raft, layout.columns, layout.paint);
  if (picture.length === 0) return "";
  const { result, violation } = raft;
  const story = violation === null ? reportedStoryOf({ ...result, violation }, endOf(raft)) : [];
  const lines = storyLines(story, endOf(raft), layout);
  return [...picture, "", ...(lines.length === 0 ? [] : [...lines, ""]), ""].join("\n");
}
