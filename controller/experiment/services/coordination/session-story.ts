/** The story of sessions: those that the leader expired, and clients that received a watch event late. */

import type { StoryLine } from "../../../base/story-line.ts";
import { count, seconds } from "../../../base/words.ts";
import type { CoordinationState } from "./state.ts";

/** The delay from which a watch event counts as late. Clients poll their watches every 0.1 s. */
const lateUs = 500_000;

export function sessionStoryOf({ sessions, fired }: CoordinationState): readonly StoryLine[] {
  const lines: StoryLine[] = [];
  for (const { client, fromUs, activeUs, confirmedUs, end, deletedNodes } of sessions.values()) {
    // A client never uses a session if the reply to its open request came too late.
    if (end?.type !== "expired" || activeUs === null || confirmedUs === fromUs) continue;
    const text = `the leader has had no report from ${client} for ${seconds(end.atUs - activeUs)}, and ends its session. That deletes ${count(deletedNodes, "node")} in the tree.`;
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
