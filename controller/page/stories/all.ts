/** The stories, by their ids in the course. */

import { cache } from "./cache/cache.ts";
import { lock } from "./coordination/lock.ts";
import { copies } from "./copies.ts";
import { election } from "./election.ts";
import { acks } from "./event-log/acks.ts";
import { figure8 } from "./figure-8.ts";
import { partial } from "./partial.ts";
import { preVote } from "./pre-vote.ts";
import { pull } from "./pull.ts";
import { repair } from "./repair.ts";
import { replace } from "./replace.ts";
import { split } from "./split.ts";
import { splitVote } from "./split-vote.ts";
import type { Story } from "./story.ts";
import { write } from "./write.ts";

export const stories: Readonly<Record<string, Story>> = {
  copies,
  election,
  "split-vote": splitVote,
  write,
  split,
  repair,
  "figure-8": figure8,
  "pre-vote": preVote,
  partial,
  replace,
  lock,
  cache,
  acks,
  pull,
};
