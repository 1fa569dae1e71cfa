/** Reads the records of the coordination service: who had a lock, and what became of sessions, watches and the tree. */

import type { StoryLine } from "../../../base/story-line.ts";
import { count, seconds } from "../../../base/words.ts";
import type { AnalysedRun, Findings, Judged, LaneSpan } from "../findings.ts";
import { findTwoHolders, type HolderSpan, holdersOf, shortToken } from "./holders.ts";
import { holdersSection } from "./holders-section.ts";
import { lockStoryOf } from "./lock-story.ts";
import { rolesOf } from "./roles.ts";
import { sessionStoryOf } from "./session-story.ts";
import { sessionsSection } from "./sessions-section.ts";
import { type CoordinationEvent, stateAfter } from "./state.ts";

export function analyse(events: readonly CoordinationEvent[], run: AnalysedRun): Findings {
  const state = stateAfter(events);
  const lockEvents = events.filter((event) => event.kind === "lock");
  const holders = holdersOf(lockEvents, run.endUs);
  // Earlier events only serve to identify the holder.
  const story = [...lockStoryOf(lockEvents), ...sessionStoryOf(state)].filter(({ atUs }) => atUs >= run.fromUs);
  // Without a lock, the roles of this service are those of Raft, as in ZooKeeper.
  const hasLock = (run.workload?.application?.kind ?? "queue") !== "queue";
  return {
    promises: { "one-holder": judgeHolders(holders) },
    story: [...story, ...lastTurnsLine(run)],
    lanes: holders.length === 0 ? [] : [{ name: "lock", spans: holders.map(laneSpanOf) }],
    ...(hasLock && { boardRoles: rolesOf(lockEvents, run.bench) }),
    sections: [holdersSection(holders), sessionsSection(state, run.isSimulated)].filter((section) => section !== null),
  };
}

function judgeHolders(spans: readonly HolderSpan[]): Judged {
  if (spans.length === 0) return { outcome: "undecided", detail: "Not decided: no client had a lock." };
  const two = findTwoHolders(spans);
  if (two !== null) return { outcome: "broken", detail: two };
  const tokens = new Set(spans.map(({ token }) => token)).size;
  const detail = `${count(tokens, "holder")} one after the other; no client relied on the lock after the next one had it.`;
  return { outcome: "kept", detail };
}

/** After the experiment, applications continue until every client has had its turn. */
function lastTurnsLine({ workload, scheduleEndUs, endUs }: AnalysedRun): readonly StoryLine[] {
  const { application } = workload ?? {};
  if (application === undefined || application.kind === "queue" || endUs <= scheduleEndUs) return [];
  const text =
    "the experiment is over. Each client must now get the lock once more, which shows that no client waits forever.";
  return [{ atUs: scheduleEndUs, kind: "clients", text }];
}

function laneSpanOf({ client, board, token, fromUs, toUs }: HolderSpan): LaneSpan {
  return {
    fromUs,
    toUs,
    label: client,
    tooltip: `${client} relies on the lock, ${seconds(fromUs)} to ${seconds(toUs)}, with the token ${shortToken(token)}`,
    status: `${client} has the lock`,
    board,
    whenCut: `${client}, which has the lock, runs beside it.`,
  };
}
