/** Labs 4, 5 and 13: the nodes are those of a scene, which run Adrift's Raft with the learner's rules. */

import type { Body, Message } from "../../../device/node/index.ts";
import { rules as raftsOwn } from "../../../device/raft/index.ts";
import type { Message as RaftMessage } from "../../../device/raft/types.ts";
import type { Host } from "../../../sim/nodes/node-host.ts";
import { callText, Stop } from "../scenes/caller.ts";
import { panelOfRaft, raftLabel, savedOn } from "../scenes/raft-recordings.ts";
import { problemOfError, type RaftScene, startElection } from "../scenes/scene.ts";
import type { Learner } from "../script/learner.ts";
import { WorldRecording } from "../trace/world-recording.ts";
import type { Rules } from "./rules.ts";
import { unusedText } from "./small-rules.ts";

/** What a lab adds to its scene. */
export type SceneByHand = {
  /** What is wrong now, or `null`. */
  readonly judge: () => string | null;
  /** Delivers the first message of the cluster's queue. */
  readonly deliver: () => void;
  /** Whether the user can slow a disk down. Default: no. */
  readonly hasSlowDisks?: boolean;
  /** How many of a node's entries were committed before the run. Default: none. */
  readonly committedAt?: (id: string) => number;
};

/** The rules of one run of a new scene. */
export function sceneRules(learner: Learner, scene: RaftScene, byHand: SceneByHand): Rules {
  const { cluster, ids } = scene;
  let problem: string | null = null;

  function receive({ src, dest, body }: Message): void {
    if (ids.includes(src)) {
      cluster.queue.push({ number: 0, message: { ...body, from: src, to: dest } as RaftMessage });
      byHand.deliver();
    } else if (!carryOut(scene, dest, body)) learner.journal.recording?.tell(`${dest} refuses: it does not lead.`);
  }

  function hostOf(id: string): Host {
    const board = cluster.board(id);
    let latestMs: number | null = null;
    return {
      turn({ atMs, message }, done) {
        try {
          if (!board.running) cluster.restart(id);
          board.now += (atMs - (latestMs ?? atMs)) * 1_000;
          board.raft.setTime(board.now);
          if (message !== null) receive(message);
          else if (latestMs !== null) cluster.advance(id, 0);
        } catch (error) {
          if (error instanceof Stop) return done({ error });
          problem ??= problemOfError(scene, error);
        }
        latestMs = atMs;
        const messages = cluster.queue
          .splice(0)
          .map(({ message: { from, to, ...body } }) => ({ src: from, dest: to, body }));
        const wakeMs = atMs + Math.max(1, Math.ceil((board.raft.nextDeadline() - board.now) / 1_000));
        done({ messages, save: savedOn(board.disk), wakeMs: Number.isFinite(wakeMs) ? wakeMs : null });
      },
      kill: () => cluster.crash(id),
    };
  }

  return {
    start: ({ id }) => hostOf(id),
    client: "person",
    labelOf,
    panelOf(_world, id) {
      const { raft, disk, isSlow } = cluster.board(id);
      const panel = panelOfRaft(raft, Math.max(raft.commitIndex, byHand.committedAt?.(id) ?? 0));
      if (!byHand.hasSlowDisks) return panel;
      return { ...panel, lines: [{ text: `${disk.log.entries.length} on ${isSlow ? "slow " : ""}disk` }] };
    },
    requestsAt(id, run) {
      const { raft, disk, isSlow } = cluster.board(id);
      const requests: Body[] = [
        raft.role === "leader" ? { type: "write", value: unusedText(run, "value") } : { type: "campaign" },
      ];
      if (disk.pending.length > 0) requests.push({ type: "flush" });
      else if (byHand.hasSlowDisks) requests.push({ type: "disk", isSlow: !isSlow });
      return requests.map((body) => ({ label: labelOf(body), body }));
    },
    judge: () => problem ?? byHand.judge(),
  };
}

/** The same rules, of which the learner's add their results to the trace. */
export function withResultsShown<Given extends object>({ journal }: Learner, given: Given): Given {
  const learners = Object.entries(given).filter(([, rule]) => !Object.values(raftsOwn).includes(rule));
  const shown = learners.map(([name, rule]) => {
    const call = (...values: readonly unknown[]) => {
      const result = rule(...values);
      if (journal.recording instanceof WorldRecording)
        journal.recording.note(`${callText(name, values)} returns ${result}.`);
      return result;
    };
    return [name, call];
  });
  return { ...given, ...Object.fromEntries(shown) };
}

/** Carries out a person's request. Returns `false` for a write that is refused. */
function carryOut(scene: RaftScene, id: string, { type, value, us, isSlow, afterTerm = 0 }: Body): boolean {
  const { cluster, ids } = scene;
  const board = cluster.board(id);
  const { role, term, leader } = board.raft;
  if (type === "write") return cluster.propose(id, value).ok;
  if (type === "flush") cluster.saved(id);
  if (type === "disk") scene.setDisk(id, isSlow);
  if (type === "wait") {
    board.now += us;
    cluster.advance(id, 0);
  }
  // After an edit, the node may lead already.
  if (type === "campaign" && role !== "leader") {
    const from = leader ?? ids.find((other) => other !== id) ?? id;
    const stop = startElection(cluster, id, from, Math.max(term, afterTerm));
    if (stop !== null) throw stop;
  }
  return true;
}

function labelOf(body: Body): string {
  const { type, value, us, isSlow, prevIndex } = body;
  switch (type) {
    case "write":
      return `write ${value}`;
    case "campaign":
      return "start election";
    case "wait":
      return `skip ${Math.round(us / 1_000)} ms`;
    case "disk":
      return isSlow ? "slow disk" : "fast disk";
    case "fetch":
      return `fetch entry ${prevIndex + 1}`;
    default:
      return raftLabel(body);
  }
}
