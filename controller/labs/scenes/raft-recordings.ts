/** Records Raft for the table: Adrift's own with a learner's rules, or a learner's from its reports. */

import { describeMessage } from "../../../device/raft/describe.ts";
import type { Cluster } from "../../../device/raft/scripted/cluster.ts";
import type { Message } from "../../../device/raft/types.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { type StoryStep, stepOf as stepOfReport } from "../../analysis/raft-story.ts";
import { ReportedLog } from "../../analysis/reported-log.ts";
import { shortened } from "../../base/words.ts";
import { commandText } from "../../check/raft/commands.ts";
import { excerptOf, lined, Recording, sidesWithout } from "../../report/trace/recording.ts";
import type { Card, TracedMessage } from "../../report/trace/trace.ts";
import { WorldRecording, type WorldRecordingSettings } from "../../report/trace/world-recording.ts";

type RaftState = { role: string; term: number; votedFor: string | null; commitIndex: number };

const cellsMax = 12;

/** An entry without a text shows its term. */
function cardOf(state: RaftState, terms: readonly number[], textAt: (index: number) => string): Partial<Card> {
  const { role, term, votedFor, commitIndex } = state;
  const log = terms.slice(-cellsMax).map((tone, at, shown) => {
    const index = terms.length - shown.length + at + 1;
    const text = shortened(textAt(index), 20) || `term ${tone}`;
    return { index, text, tone, state: index <= commitIndex ? "final" : "open" } as const;
  });
  const lines = lined(`${role}, term ${term}`, votedFor === null ? "has not voted" : `voted for ${votedFor}`);
  return { ...lines, tone: term, look: role === "leader" ? "strong" : "plain", log };
}

/** A message of Adrift's Raft, as learners see it. */
export function tracedOf(message: Message): TracedMessage {
  const { from, to, type } = message;
  const label =
    type === "voteReply" ? `vote ${message.granted ? "granted" : "refused"}` : type === "vote" ? "vote for me" : type;
  return { from, to, label, content: describeMessage(message).replace(/^\S+ /, "") };
}

/** Pass the messages of the cluster to `onMessage`. */
export class ClusterRecording extends Recording {
  readonly #cluster: Cluster;
  /** Messages are lost while their sender acts, and are shown after the step in which it does. */
  readonly #lost: TracedMessage[] = [];
  /** By board: how many entries to show as committed. Default: as many as the board believes. */
  readonly #committed: ((id: string) => number) | undefined;

  constructor(cluster: Cluster, ids: readonly string[], committed?: (id: string) => number) {
    super(ids);
    this.#cluster = cluster;
    this.#committed = committed;
    for (const id of ids) this.set(id, { look: "off", ...lined("dead") });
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
      const terms = Array.from({ length: raft.lastIndex }, (_, at) => raft.termAt(at + 1) ?? 0);
      const commitIndex = this.#committed?.(id) ?? raft.commitIndex;
      const textAt = (index: number) => {
        const entry = raft.entryAt(index);
        // The entries with which a scene begins have only a placeholder.
        return entry?.kind === "command" && !/^\d+of\d+$/.test(entry.data) ? `"${entry.data}"` : "";
      };
      const card = cardOf({ role: raft.role, term: raft.term, votedFor: raft.votedFor, commitIndex }, terms, textAt);
      const saved = { ...disk.hardState, termsOfLog: disk.log.entries.map(({ term }) => term) };
      this.set(id, { ...card, state: `has saved ${excerptOf(saved)}`, ...(!running && { look: "off" }) });
    }
    return super.stepOf(text, given, isMoment, place);
  }
}

/** Repeats a run whose story and end are known. */
export class ReportedRecording extends WorldRecording {
  /** The sentences that are still to come. */
  readonly #story: StoryStep[];
  readonly #endUs: number;
  readonly #nodes = new Map<string, Omit<RaftState, "commitIndex"> & { readonly log: ReportedLog }>();
  #isOver = false;

  constructor(settings: WorldRecordingSettings, story: readonly StoryStep[], endUs: number) {
    super(settings);
    this.#story = [...story];
    this.#endUs = endUs;
  }

  protected override reach(nowUs: number): boolean {
    this.#tellUpTo(this.#story.findLastIndex(({ atUs }) => atUs < nowUs));
    this.#isOver ||= nowUs > this.#endUs;
    return !this.#isOver;
  }

  protected override take(event: NodeEvent): void {
    super.take(event);
    if (event.kind === "starts")
      this.#nodes.set(event.node, { role: "follower", term: 0, votedFor: null, log: new ReportedLog() });
    const node = "node" in event ? this.#nodes.get(event.node) : undefined;
    if (event.kind !== "report" || node === undefined) return;
    const [{ report }, { log }] = [event, node];
    log.add(event);
    if ("term" in report && report.term !== node.term) Object.assign(node, { term: report.term, votedFor: null });
    if (report.type === "raft_role") node.role = report.role;
    if (report.type === "raft_vote") node.votedFor = report.for;
    const textAt = (index: number) => {
      const command = log.commands[index - 1];
      return command ? commandText(command) : "";
    };
    this.update(event.node, event.atUs, cardOf({ ...node, commitIndex: log.commitIndex }, log.terms, textAt));
    const sentence = stepOfReport(event).text;
    this.#tellUpTo(this.#story.findIndex(({ atUs, text }) => atUs === event.atUs && text.endsWith(sentence)));
  }

  /** The story has one sentence for all cables of a split. */
  protected override tellFault(text: string, atUs: number): void {
    if (this.#story[0]?.atUs !== atUs) this.add(text);
  }

  #tellUpTo(last: number): void {
    for (const { text } of this.#story.splice(0, last + 1)) this.tell(text);
  }
}
