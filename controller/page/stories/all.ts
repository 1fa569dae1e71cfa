/** The stories, by the ids of `list.ts`. */

import { cache } from "./cache/cache.ts";
import { lock } from "./coordination/lock.ts";
import { copies } from "./copies.ts";
import { election } from "./election.ts";
import { acks } from "./event-log/acks.ts";
import { figure8 } from "./figure-8.ts";
import type { StoryId } from "./list.ts";
import { pull } from "./pull.ts";
import { split } from "./split.ts";
import type { Story } from "./story.ts";
import { write } from "./write.ts";

export const stories: Readonly<Record<StoryId, Story>> = {
  copies,
  election,
  write,
  split,
  "figure-8": figure8,
  lock,
  cache,
  acks,
  pull,
};
