/** The stories, by the ids of `list.ts`. */

import type { StoryId } from "./list.ts";
import type { Story } from "./story.ts";

export const stories: { readonly [Id in StoryId]?: Story } = {
  // copies,
  // write,
  // lock,
};
