/** The stories, by the ids of `list.ts`. */


import { cache } from "./cache/cache.ts";
import { lock } from "./coordination/lock.ts";
import { acks } from "./event-log/acks.ts";
import { copies } from "./copies.ts";
import { election } from "./election.ts";
import type { StoryId } from "./list.ts";
import type { Story } from "./story.ts";

export const stories: { readonly [Id in StoryId]?: Story } = {
  copies,
  election,
  // write,
  lock,
  cache,
  acks,
};
