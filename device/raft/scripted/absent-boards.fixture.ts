/** Set-ups with one real board; the test injects the messages of all others. */

import { simpleConfiguration } from "../configuration.ts";
import type { AppendAccepted, MemberId } from "../types.ts";
import { Cluster } from "./cluster.ts";
import type { ClusterSettings } from "./cluster-settings.ts";

/** Creates a cluster of `voters` in which only board a exists. */
export function onlyA(voters: readonly MemberId[], settings: Partial<ClusterSettings> = {}): Cluster {
  return new Cluster({ initial: simpleConfiguration(voters), boards: ["a"], ...settings });
}

/** Like `onlyA`, with a elected as leader and an empty queue. */
export function aLeads(voters: readonly MemberId[], settings: Partial<ClusterSettings> = {}): Cluster {
  const cluster = onlyA(voters, settings);
  electA(cluster, voters);
  return cluster;
}

/** Elects a with injected votes of the other voters, as many as needed. */
export function electA(cluster: Cluster, voters: readonly MemberId[]): void {
  cluster.withoutTranscript(() => {
    cluster.timeout("a");
    for (const from of voters) {
      if (from !== "a" && cluster.raft("a").role === "preCandidate") {
        const term = cluster.raft("a").term + 1;
        cluster.inject({ type: "preVoteReply", from, to: "a", term, granted: true });
      }
    }
    for (const from of voters) {
      if (from !== "a" && cluster.raft("a").role === "candidate") {
        cluster.inject({ type: "voteReply", from, to: "a", term: cluster.raft("a").term, granted: true });
      }
    }
    cluster.drop();
  });
  if (cluster.raft("a").role !== "leader") throw new Error("a was not elected.");
}

/** Creates a follower's acknowledgement to a, in a's term. */
export function accepted(cluster: Cluster, from: MemberId, matchIndex: number): AppendAccepted {
  return { type: "appendAccepted", from, to: "a", term: cluster.raft("a").term, matchIndex };
}
