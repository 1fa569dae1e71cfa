/** Boards that run Raft with given rules: what happens to them, and what goes wrong. */

import { messageOf } from "../../../device/errors.ts";
import {
  InvariantViolation,
  type Raft,
  type ReplicationKind,
  type Rules,
  simpleConfiguration,
} from "../../../device/raft/index.ts";
import { Cluster } from "../../../device/raft/scripted/cluster.ts";
import type { ClusterAction } from "../../../device/raft/scripted/cluster-settings.ts";
import { diskOf } from "../../../device/raft/scripted/memory-disk.ts";
import { createRandom } from "../../../device/random.ts";
import { type LogRow, picturedLogs } from "../../experiment/report/figure.ts";
import type { Sentence } from "../check.ts";
import { beat } from "../judge/pulse.ts";
import type { Learner } from "../script/learner.ts";
import type { TracedMessage } from "../trace/trace.ts";
import { orStop, Stop } from "./caller.ts";
import type { Finding } from "./cases.ts";
import { ClusterRecording, tracedOf } from "./raft-recordings.ts";
import { ifTraced } from "./tracing.ts";

/** By board: the terms of its entries. */
export type Logs = readonly (readonly number[])[];

/** Some boards, and the story of what happened to them. */
export class RaftScene {
  readonly cluster: Cluster;
  readonly ids: readonly string[];
  readonly firstLogs: Logs;
  readonly seed: string;
  /** All that has happened to the cluster. */
  readonly actions: (ClusterAction | { readonly kind: "disk"; readonly node: string; readonly isSlow: boolean })[] = [];
  readonly story: Sentence[] = [];
  /** Set by `play` if the run is traced. */
  recording: ClusterRecording | undefined;
  /** The boards that refused their vote in the latest campaign. */
  refusers: readonly string[] = [];
  /** Whether the learner's code has failed, which ends the run. */
  isStopped = false;
  readonly #leaders = new Map<number, string>();

  /** @param logs the terms of the entries that each board has at the beginning */
  constructor(rulesOfRun: (id: string) => Rules, logs: Logs, seed = "", replication: ReplicationKind = "push") {
    this.ids = boardsOf(logs.length);
    this.firstLogs = logs;
    this.seed = seed;
    const lastTerm = Math.max(0, ...logs.flat());
    this.cluster = new Cluster({
      initial: simpleConfiguration(this.ids),
      disks: Object.fromEntries(this.ids.map((id, place) => [id, diskOf(logs[place] ?? [], lastTerm)])),
      rules: rulesOfRun,
      recorded: false,
      onMessage: (message, isLost) => this.recording?.onMessage(message, isLost),
      onAction: (action) => this.actions.push(action),
      options: { appendEntriesMax: 1, replication },
      random: (id) => createRandom(`${seed}/${id}`),
    });
  }

  note(text: string, messages: readonly TracedMessage[] = []): void {
    this.story.push({ text, place: null });
    this.recording?.tell(text, messages);
    this.recording?.showLosses();
  }

  /** These boards ask for votes at the same time. */
  campaign(...candidates: readonly string[]): void {
    const boards = [...this.cluster.boards.values()];
    const term = Math.max(...boards.map(({ raft }) => raft.term));
    const leader = boards.find(({ raft }) => raft.term === term && raft.role === "leader")?.id;
    for (const id of candidates) {
      if (id === leader) continue;
      const from = leader ?? this.ids.find((other) => other !== id) ?? id;
      const stop = startElection(this.cluster, id, from, term);
      this.note(`${id} asks for votes in term ${stop === null ? this.cluster.raft(id).term : term + 1}.`);
      if (stop !== null) throw stop;
    }
    this.cluster.settle({ type: "vote" });
    this.refusers = this.cluster
      .messages()
      .flatMap((each) => (each.type === "voteReply" && !each.granted ? [each.from] : []));
    this.cluster.settle({ type: "voteReply" });
    for (const id of candidates) if (this.cluster.raft(id).role === "leader") this.note(`${id} becomes leader.`);
  }

  write(id: string, value: string): void {
    this.cluster.propose(id, value);
    this.recording?.set("client");
    this.note(`A client writes "${value}" to ${id}.`, [{ from: "client", to: id, label: `write "${value}"` }]);
  }

  /** A slow disk completes a save only by the cluster's `saved`. */
  setDisk(node: string, isSlow: boolean): void {
    const board = this.cluster.board(node);
    if (board.isSlow !== isSlow) this.actions.push({ kind: "disk", node, isSlow });
    board.isSlow = isSlow;
  }

  cut(id: string): void {
    this.cluster.isolate(id);
    this.note(`The cable of ${id} is cut.`);
  }

  heal(): void {
    this.cluster.heal();
    this.note("All cables are healed.");
  }

  /** Delivers all messages, including the heartbeats that carry the commit index to followers. */
  settle(): void {
    this.#deliverAll();
    for (const id of this.ids) if (this.cluster.raft(id).role === "leader") this.cluster.heartbeat(id);
    this.#deliverAll();
  }

  /** Delivers the messages between two boards until `isOver` returns true. */
  exchange(one: string, other: string, isOver: () => boolean): void {
    for (let round = 0; round < roundsMax && !isOver(); round += 1) {
      this.cluster.deliver({ from: one, to: other });
      this.cluster.deliver({ from: other, to: one });
    }
  }

  #deliverAll(): void {
    for (let round = 0; round < roundsMax && this.cluster.queue.length > 0; round += 1) this.cluster.deliver();
  }

  /** What is wrong now, or `null`. */
  get problem(): string | null {
    const firstApplied = new Map<number, { readonly id: string; readonly term: number }>();
    for (const { id, raft, applied, running } of this.cluster.boards.values()) {
      if (running && raft.role === "leader") {
        const other = this.#leaders.get(raft.term) ?? id;
        if (other !== id) return `${other} and ${id} both lead in term ${raft.term}.`;
        this.#leaders.set(raft.term, id);
      }
      for (const { index, term } of applied) {
        const first = firstApplied.get(index);
        if (first === undefined) firstApplied.set(index, { id, term });
        else if (first.term !== term) {
          return `${first.id} and ${id} have applied different entries at index ${index}: ${first.id}'s is from term ${first.term}, and ${id}'s is from term ${term}.`;
        }
      }
    }
    return null;
  }

  /** A row for each board: the terms of its entries, and how many it has applied. */
  get logs(): readonly LogRow[] {
    return this.ids.map((name) => {
      const { raft } = this.cluster.board(name);
      const role = raft.role === "leader" ? `, leads term ${raft.term}` : "";
      return { name, entries: termsOf(raft), remark: `${raft.appliedIndex} applied${role}` };
    });
  }
}

/** An upper bound: boards that converge need far fewer rounds of messages. */
const roundsMax = 100;

/** Logs in a short notation: a word for each board, and a digit for the term of each entry. */
export function logsOf(text: string): Logs {
  return text.split(" ").map((word) => [...word].map(Number));
}

/** The logs in part (b) of Figure 8 of the paper. */
export const figure8Logs = logsOf("12 12 1 1 13");

/** Returns the problem that `action` finds. With broken rules, Raft itself may throw, which also counts. */
export function play(learner: Learner, scene: RaftScene, action: () => string | null): string | null {
  beat();
  learner.journal.clear();
  scene.recording = ifTraced(learner, () => new ClusterRecording(scene.cluster, scene.ids));
  try {
    return action();
  } catch (error) {
    // Raft's errors pass through a learner's schedule.
    const cause = error instanceof Stop ? error.cause : error;
    if (cause instanceof InvariantViolation || !(error instanceof Stop)) return problemOfError(scene, cause);
    scene.isStopped = true;
    return endWithStop(scene, error);
  }
}

/** The problem of a scene in which Raft itself has thrown. */
export function problemOfError({ problem }: RaftScene, error: unknown): string {
  if (error instanceof InvariantViolation)
    return problem ?? `A node stops, because "${error.invariant}" does not hold.`;
  return problem ?? `A node stops: ${messageOf(error)}`;
}

/** Makes a board a candidate at once, as a leader's request to take over does. Returns the stop if its rules fail. */
export function startElection(cluster: Cluster, id: string, leader: string, term: number): Stop | null {
  return orStop(() => cluster.inject({ type: "timeoutNow", from: leader, to: id, term })) ?? null;
}

/** Adds a stop to a run, after the message that has led to it. Returns the problem. */
function endWithStop(scene: RaftScene, stop: Stop): string {
  const { cluster, story, recording } = scene;
  if (cluster.arriving !== null) {
    const message = tracedOf(cluster.arriving);
    const text = `${message.to} receives "${message.label}" from ${message.from}.`;
    story.push({ text, place: null });
    recording?.tell(text, [message]);
  }
  if (cluster.boards.has(stop.node)) cluster.crash(stop.node);
  return stop.end(scene);
}

/** Describes a problem for the learner. `null` if there is none. */
export function findingOfScene(scene: RaftScene, problem: string | null, logs = scene.logs): Finding | null {
  return problem === null ? null : { problem, ...picturedLogs(logs), story: scene.story, recording: scene.recording };
}

/** The names of `size` boards: n1, n2 and so on. */
export function boardsOf(size: number): string[] {
  return Array.from({ length: size }, (_, place) => `n${place + 1}`);
}

/** The terms of a board's entries. */
export function termsOf(raft: Raft): readonly number[] {
  return Array.from({ length: raft.lastIndex }, (_, place) => raft.termAt(place + 1) ?? 0);
}
