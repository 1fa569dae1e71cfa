/** What the reports show of the nodes right now, and how long their election timeout is. */

import { committedBy, type RaftRole } from "../../../device/node/raft-reports.ts";
import type { ReportEvent } from "../../../sim/nodes/nodes.ts";

/** What a node has reported since its start. */
export type NodeView = {
  role: RaftRole;
  term: number;
  commitIndex: number;
  snapshotIndex: number;
  /** When its log last got new entries. */
  appendedUs: number;
  /** When its role or term changed last. */
  changedUs: number;
  hasReported: boolean;
  /** Whether it has stepped down as leader, and has not been a candidate since. */
  isDeposed: boolean;
};

const timeoutUsMin = 150_000;
/** Otherwise nodes that double their timeout would put off every deadline forever. */
const timeoutUsMax = 10_000_000;

/** The state of all nodes. */
export class ClusterView {
  /** The election timeout: the longest time that the stage has waited for a term to rise. */
  timeoutUs = timeoutUsMin;
  /** While the stage waits for a leader: when it began to, or when a term rose last. Otherwise `null`. */
  quietSinceUs: number | null = null;
  /** Set if Adrift's service runs on the nodes. Commit indexes and snapshots are then those of that service. */
  service: { readonly guesses: boolean } | null = null;
  readonly #views = new Map<string, NodeView>();
  /** By term. Like the votes, it survives crashes. */
  readonly #leaders = new Map<number, string>();
  /** The candidate, by voter and term. */
  readonly #votes = new Map<string, string>();

  of(node: string): NodeView {
    const view = this.#views.get(node) ?? {
      role: "follower",
      term: 0,
      commitIndex: 0,
      snapshotIndex: 0,
      appendedUs: 0,
      changedUs: 0,
      hasReported: false,
      isDeposed: false,
    };
    this.#views.set(node, view);
    return view;
  }

  /** A node has crashed. */
  forget(node: string): void {
    this.#views.delete(node);
  }

  /** Returns whether the node has become a leader. A report that may be delayed shows nothing about the election timeout. */
  add({ node, atUs, report }: ReportEvent, mayBeDelayed = false): boolean {
    const view = this.of(node);
    if (report.type === "raft_service") {
      this.service ??= { guesses: report.guesses === true };
      view.snapshotIndex = report.index;
    }
    if (report.type === "raft_service" || report.type === "raft_apply") view.commitIndex = report.index;
    if (this.service === null) view.commitIndex = Math.max(view.commitIndex, committedBy(report));
    if (report.type === "raft_log") view.snapshotIndex = report.snapshot?.index ?? view.snapshotIndex;
    if (report.type === "raft_log" && report.entries.length > 0) view.appendedUs = atUs;
    if (report.type === "raft_vote") this.#votes.set(`${node} ${report.term}`, report.for);
    if (report.type !== "raft_role") return false;
    const { role, term } = report;
    view.hasReported = true;
    if (role === view.role && term === view.term) return false;
    if (term > view.term && this.quietSinceUs !== null) {
      if (!mayBeDelayed) this.timeoutUs = Math.min(timeoutUsMax, Math.max(this.timeoutUs, atUs - this.quietSinceUs));
      this.quietSinceUs = atUs;
    }
    const isDeposed = !this.#guesses && role === "follower" && (view.isDeposed || view.role === "leader");
    const isGuess = this.#guesses && term === view.term && role !== "leader" && view.role !== "leader";
    Object.assign(view, { role, term, changedUs: isGuess ? view.changedUs : atUs, isDeposed });
    if (role === "leader") this.#leaders.set(term, node);
    return role === "leader";
  }

  /** Whether a sender may restart a node's election timer again and again: it won that node's term, or has its vote. */
  mayRestartTimer(sender: string, node: string): boolean {
    if (this.#guesses) return this.of(sender).term >= this.of(node).term;
    return this.#leaders.get(this.of(node).term) === sender || this.voteOf(node) === sender;
  }

  /** The candidate for which a node has voted in its current term. */
  voteOf(node: string): string | undefined {
    return this.#votes.get(`${node} ${this.of(node).term}`);
  }

  /** Those of the nodes that have voted for a candidate in its current term. */
  votersOf(candidate: string, nodes: readonly string[]): readonly string[] {
    return nodes.filter((node) => this.#votes.get(`${node} ${this.of(candidate).term}`) === candidate);
  }

  /** The node that leads the highest term among these nodes. */
  leaderOf(nodes: readonly string[]): string | undefined {
    const term = Math.max(...nodes.map((node) => this.of(node).term));
    return nodes.find((node) => this.of(node).role === "leader" && this.of(node).term === term);
  }

  /** Since when one of these nodes has led, and all others have followed it; `null` if they do not. */
  calmSinceUs(nodes: readonly string[]): number | null {
    const leader = this.leaderOf(nodes);
    if (leader === undefined) return null;
    const roles = this.#guesses ? ["follower", "candidate"] : ["follower"];
    const follows = (node: string) => roles.includes(this.of(node).role) && this.of(node).term === this.of(leader).term;
    if (!nodes.every((node) => node === leader || follows(node))) return null;
    return Math.max(...nodes.map((node) => this.of(node).changedUs));
  }

  /** Whether two of these nodes are candidates of the same term. */
  hasRivals(nodes: readonly string[]): boolean {
    const terms = nodes.flatMap((node) => (this.of(node).role === "candidate" ? [this.of(node).term] : []));
    return new Set(terms).size < terms.length;
  }

  /** `n0 is a leader in term 2`. */
  textOf(node: string): string {
    const { role, term } = this.of(node);
    return `${node} is ${this.#guesses && role !== "leader" ? "not the leader" : `a ${role}`} in term ${term}`;
  }

  /** Whether votes and candidates are guesses, which may aim a fault, but must not cause a stall. */
  get #guesses(): boolean {
    return this.service?.guesses === true;
  }
}
