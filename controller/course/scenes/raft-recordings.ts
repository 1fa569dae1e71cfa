/** Records Raft for the cluster view: Adrift's own with a learner's rules, or a learner's from its reports. */

import type { Json } from "../../../device/json.ts";
import type { Body } from "../../../device/node/index.ts";
import { describeContent } from "../../../device/raft/describe.ts";
import type { Raft } from "../../../device/raft/index.ts";
import type { Cluster } from "../../../device/raft/scripted/cluster.ts";
import type { MemoryDisk } from "../../../device/raft/scripted/memory-disk.ts";
import type { Message } from "../../../device/raft/types.ts";
import type { Flight, NodeEvent, NodeWorld } from "../../../sim/nodes/nodes.ts";
import { shortened } from "../../base/words.ts";
import { valueText } from "../../check/raft/commands.ts";
import { ReportedLog } from "../../tester/report/story/reported-log.ts";
import { savedMismatch } from "../diagnosis/saved-mismatch.ts";
import { excerptOf, lined, Recording, sidesWithout } from "../trace/recording.ts";
import type { TracedMachine, TracedMessage } from "../trace/trace.ts";
import type { Looks } from "../trace/world-recording.ts";

type RaftState = { role: string; term: number; votedFor: string | null; commitIndex: number };

const cellsMax = 12;

/** An entry without a text shows its term. */
function panelOf(
  state: RaftState,
  terms: readonly number[],
  textAt: (index: number) => string,
): Partial<TracedMachine> {
  const { role, term, votedFor, commitIndex } = state;
  const log = terms.slice(-cellsMax).map((tone, at, shown) => {
    const index = terms.length - shown.length + at + 1;
    const text = shortened(textAt(index), 20) || `term ${tone}`;
    return { index, text, tone, state: index <= commitIndex ? "final" : "open" } as const;
  });
  const isLeader = role === "leader";
  return {
    ...lined(votedFor === null ? "has not voted" : `voted for ${votedFor}`),
    role: { text: role },
    dial: { text: `${term}`, look: isLeader ? "filled" : role === "candidate" ? "dashed" : "ring" },
    tone: term,
    look: isLeader ? "strong" : "plain",
    log,
  };
}

/** The panel of a node that runs Adrift's Raft. */
export function panelOfRaft(raft: Raft, commitIndex = raft.commitIndex): Partial<TracedMachine> {
  const terms = Array.from({ length: raft.lastIndex }, (_, at) => raft.termAt(at + 1) ?? 0);
  return panelOf({ role: raft.role, term: raft.term, votedFor: raft.votedFor, commitIndex }, terms, (index) => {
    const entry = raft.entryAt(index);
    // The entries with which a scene begins have only a placeholder.
    return entry?.kind === "command" && !/^\d+of\d+$/.test(entry.data) ? `"${entry.data}"` : "";
  });
}

/** What such a node has saved. */
export function savedOn({ hardState, log }: MemoryDisk): Json {
  return { ...hardState, termsOfLog: log.entries.map(({ term }) => term) };
}

/** The name of one of its messages. */
export function raftLabel({ type = "", granted }: Body): string {
  if (type === "voteReply") return `vote ${granted ? "granted" : "refused"}`;
  return type === "vote" ? "vote for me" : type;
}

/** A message of Adrift's Raft, as learners see it. */
export function tracedOf(message: Message): TracedMessage {
  const { from, to } = message;
  return { from, to, label: raftLabel(message), content: describeContent(message) };
}

/** Pass the messages of the cluster to `onMessage`. */
export class ClusterRecording extends Recording {
  readonly #cluster: Cluster;
  /** Messages are lost while their sender acts, and are shown after the step in which it does. */
  readonly #lost: TracedMessage[] = [];

  constructor(cluster: Cluster, ids: readonly string[]) {
    super(ids);
    this.#cluster = cluster;
    this.tell("The nodes start. A log's entries are dashed until they are committed.");
  }

  onMessage(message: Message, isLost: boolean): void {
    // Scenes start their elections with this message.
    if (message.type === "timeoutNow") return;
    const traced = tracedOf(message);
    if (isLost) this.#lost.push({ ...traced, loss: "lost" });
    else for (const each of [traced, ...this.#lost.splice(0)]) this.pass(each);
  }

  showLosses(): void {
    for (const message of this.#lost.splice(0)) this.pass(message);
  }

  protected override stepOf(text: string, given: readonly TracedMessage[], isMoment: boolean, place: string | null) {
    this.sides = sidesWithout(this.#cluster.isolated);
    for (const { id, raft, disk, running } of this.#cluster.boards.values()) {
      this.set(id, {
        ...panelOfRaft(raft),
        state: `has saved ${excerptOf(savedOn(disk))}`,
        ...(!running && { look: "off" }),
      });
    }
    return super.stepOf(text, given, isMoment, place);
  }
}

/** A request of `lin-kv`, short enough for a log's cell: `k1=7`. */
export function requestLabel({ type, key, value, from, to }: Body): string {
  if (type === "write") return `k${valueText(key)}=${valueText(value)}`;
  return type === "cas" ? `k${valueText(key)}:${valueText(from)}→${valueText(to)}` : `${type} k${valueText(key)}`;
}

/** A learner's node since its last start. `reply` is its first message to the candidate after its latest vote. */
type Reported = Omit<RaftState, "commitIndex"> & {
  readonly log: ReportedLog;
  hasSnapshot?: boolean;
  reply?: Flight | undefined;
};

/** The panels and hints of one run of a learner's Raft, from its reports. */
export function reportedLooks(ids: readonly string[]): Looks {
  const nodes = new Map<string, Reported>();
  let read = 0;
  const reportedPanel = (world: NodeWorld, id: string, events = world.log.length): Partial<TracedMachine> => {
    for (const event of world.log.slice(read, events)) follow(nodes, event);
    read = events;
    const node = nodes.get(id);
    if (node === undefined) return {};
    const { commitIndex, terms, commands } = node.log;
    const panel = panelOf({ ...node, commitIndex }, terms, (index) => {
      const command = commands[index - 1];
      return command ? requestLabel(command.body) : "";
    });
    if (node.role !== "candidate") return panel;
    const names = ids.filter((voter) => {
      const { term, votedFor, reply } = nodes.get(voter) ?? {};
      return term === node.term && votedFor === id && (voter === id || reply?.arrivedUs != null);
    });
    const tally = { count: names.length, of: ids.length, needed: Math.floor(ids.length / 2) + 1, names };
    return { ...panel, lines: [{ text: "votes", tally }] };
  };
  return {
    panelOf: reportedPanel,
    mismatchOf(id, saved) {
      const node = nodes.get(id);
      return node && savedMismatch(saved, { ...node, terms: node.log.terms });
    },
  };
}

function follow(nodes: Map<string, Reported>, event: NodeEvent): void {
  if (event.kind === "starts")
    nodes.set(event.node, { role: "follower", term: 0, votedFor: null, log: new ReportedLog() });
  if (event.kind === "message") {
    const voter = nodes.get(event.by);
    if (voter !== undefined && voter.votedFor === event.message.dest) voter.reply ??= event;
  }
  const node = event.kind === "report" ? nodes.get(event.node) : undefined;
  if (event.kind !== "report" || node === undefined) return;
  const { report } = event;
  node.log.add(event);
  if ("term" in report && report.term !== node.term) Object.assign(node, { term: report.term, votedFor: null });
  if (report.type === "raft_log" && report.snapshot !== undefined) node.hasSnapshot = true;
  if (report.type === "raft_role") node.role = report.role;
  if (report.type === "raft_vote") Object.assign(node, { votedFor: report.for, reply: undefined });
}
