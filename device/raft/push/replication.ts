/** Push: the leader sends entries and heartbeats, and followers reply, as in the paper (§3.5). Compare `../pull`. */

import { replicationOf } from "../messages.ts";
import type { Leadership, Replication, ReplicationMessage, State } from "../state.ts";
import { onAppend, onHeartbeat, rejectStaleLeader } from "./following.ts";
import { heartbeatTo, leaderDeadline, noRound, sendDueHeartbeats, sendRound } from "./heartbeat.ts";
import { onAppendAccepted, onAppendRejected, onHeartbeatReply, replicate } from "./leading.ts";
import { type PushProgress, track } from "./progress.ts";
import { onSnapshotPart, onSnapshotReply } from "./snapshots.ts";
import { markSpareFollowers } from "./thrift.ts";

/** Push keeps no state on a follower, so all cores share this object. */
export const push: Replication<PushProgress> = {
  track: ({ log }, progress) => track(progress, log.lastIndex + 1),
  admits: (_state, message) => replicationOf(message) !== "pull",
  step,
  rejectStale: rejectStaleLeader,
  lead: replicate,
  sendRound,
  leaderDeadline,
  unacknowledged: ({ sending }) =>
    sending.mode === "replicate"
      ? { messages: sending.inFlight.length, bytes: sending.bytesInFlight }
      : { messages: 0, bytes: 0 },
  leaderTick: sendDueHeartbeats,
  committed: markSpareFollowers,
  commitNotice: (state, progress) => heartbeatTo(state, progress, noRound),
  expedite(progress, until) {
    progress.expeditedUntil = until;
  },
};

function step(state: State, leadership: Leadership<PushProgress> | null, message: ReplicationMessage): void {
  if (message.type === "append") onAppend(state, message);
  else if (message.type === "heartbeat") onHeartbeat(state, message);
  else if (message.type === "snapshot") onSnapshotPart(state, message);
  else if (leadership !== null) onReply(state, leadership, message);
}

function onReply(state: State, leadership: Leadership<PushProgress>, message: ReplicationMessage): void {
  const progress = leadership.progress.get(message.from);
  if (progress === undefined) return;
  progress.lastContactAt = state.now;
  if (message.type === "appendAccepted") onAppendAccepted(state, leadership, progress, message);
  else if (message.type === "appendRejected") onAppendRejected(state, progress, message);
  else if (message.type === "heartbeatReply") onHeartbeatReply(state, leadership, progress, message);
  else if (message.type === "snapshotReply") onSnapshotReply(state, progress, message);
}
