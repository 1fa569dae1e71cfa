/** The story of sessions: those that the leader has ended, and clients that learned late of a change for which they waited. */

import type { CoordinationState } from "../analysis/coordination.ts";
import { seconds } from "../words.ts";
import type { StoryLine } from "./story-line.ts";

/** A client looks every 0.1 s whether its watch has fired. */
const lateUs = 500_000;

export function sessionStoryOf({ sessions, fired }: CoordinationState): readonly StoryLine[] {
  const lines: StoryLine[] = [];
  for (const { client, fromUs, activeUs, confirmedUs, end } of sessions.values()) {
    // A client does not use a session if the answer to its request to open one came too late.
    if (end?.type !== "expired" || activeUs === null || confirmedUs === fromUs) continue;
    const text = `the leader has had no report from ${client} for ${seconds(end.atUs - activeUs)}, and ends its session. Its nodes in the tree are deleted.`;
    lines.push({ atUs: end.atUs, kind: "clients", text });
  }
  for (const { client, firedUs, noticedUs } of fired) {
    const delayUs = noticedUs - (firedUs ?? noticedUs);
    if (delayUs < lateUs) continue;
    const text = `${client} learns that the node for which it waited is gone, ${seconds(delayUs)} late.`;
    lines.push({ atUs: noticedUs, kind: "clients", text });
  }
  return lines;
}
