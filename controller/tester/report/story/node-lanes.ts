/** The states of learners' nodes over time. Nodes have roles only if they report them. */

import { reachability } from "../../../../hardware/graph.ts";
import type { Bench } from "../../../../hardware/model.ts";
import type { Flight, NodeEvent } from "../../../../sim/nodes/nodes.ts";
import type { BoardState } from "../../../experiment/analysis/chronicle.ts";

/** A period in which a node's state and term did not change. `toUs` is `null` for the last one. */
export type NodeSpan = {
  readonly fromUs: number;
  readonly toUs: number | null;
  readonly state: BoardState | "running";
  readonly term: number;
  /** Whether cuts separate it from a majority or, without reports, from all other nodes. */
  readonly isCutOff: boolean;
};

/** Whether the nodes report as a Raft, or that their servers lead. */
export function hasReports(events: readonly NodeEvent[]): boolean {
  return events.some(({ kind }) => kind === "report" || kind === "leads");
}

/** The numeric `term` of a message; 0 without one. */
export function termOf({ message: { body } }: Flight): number {
  const term: unknown = body["term"];
  return typeof term === "number" && Number.isSafeInteger(term) && term > 0 ? term : 0;
}

/** The spans of each node, in the order of the bench. Without reports, a node's term is the highest that it has sent. */
export function nodeLanesOf(bench: Bench, events: readonly NodeEvent[]): ReadonlyMap<string, readonly NodeSpan[]> {
  const isRaft = hasReports(events);
  const lanes = new Map(bench.boards.map(({ name }) => [name, new Lane(isRaft ? "follower" : "running")]));
  // Raft needs answers, so a one-way cut separates its nodes. Other nodes still send in the other direction.
  const reachedMin = isRaft ? Math.floor(lanes.size / 2) : Math.min(1, lanes.size - 1);
  const cutCables = new Set<string>();
  let changedUs: number | null = null;
  for (const event of events) {
    if (changedUs !== null && event.atUs > changedUs) {
      // Several cables may be cut at the same moment, so this waits until time has advanced.
      const { receiversOf } = reachability(bench, { cutCables });
      for (const [name, lane] of lanes) lane.change(changedUs, { isCutOff: receiversOf(name).length < reachedMin });
      changedUs = null;
    }
    if (event.kind === "message") {
      const lane = isRaft ? undefined : lanes.get(event.by);
      lane?.change(event.atUs, { term: Math.max(lane.now.term, termOf(event)) });
    } else if ("node" in event) {
      lanes.get(event.node)?.apply(event);
    } else {
      changedUs = event.atUs;
      if (event.kind === "heal") cutCables.delete(event.cable);
      else if (isRaft || event.direction === undefined) cutCables.add(event.cable);
    }
  }
  return new Map([...lanes].map(([name, { spans }]) => [name, spans]));
}

/** The states of one node. */
class Lane {
  readonly spans: NodeSpan[] = [];
  now: Omit<NodeSpan, "fromUs" | "toUs"> = { state: "down", term: 0, isCutOff: false };
  readonly #stateAtStart: NodeSpan["state"];
  /** The state that the node has when it is neither paused nor down. Reset at each start. */
  #active: NodeSpan["state"];

  constructor(stateAtStart: NodeSpan["state"]) {
    this.#stateAtStart = stateAtStart;
    this.#active = stateAtStart;
  }

  apply(event: Extract<NodeEvent, { readonly node: string }>): void {
    if (event.kind === "report") {
      if (event.report.type === "raft_role") this.#takeRole(event.atUs, event.report.role, event.report.term);
      return;
    }
    if (event.kind === "leads" || event.kind === "follows") {
      this.#takeRole(event.atUs, event.kind === "leads" ? "leader" : "follower", this.now.term);
      return;
    }
    if (event.kind === "starts") this.#active = this.#stateAtStart;
    const states = {
      starts: this.#active,
      resumes: this.#active,
      pauses: "paused",
      dies: "down",
      fails: "down",
    } as const;
    this.change(event.atUs, { state: states[event.kind] });
  }

  #takeRole(atUs: number, role: BoardState, term: number): void {
    this.#active = role;
    // A report may leave after its node was paused.
    const isStopped = this.now.state === "paused" || this.now.state === "down";
    this.change(atUs, isStopped ? { term } : { state: role, term });
  }

  change(atUs: number, changed: Partial<Lane["now"]>): void {
    const next = { ...this.now, ...changed };
    if (next.state === this.now.state && next.term === this.now.term && next.isCutOff === this.now.isCutOff) return;
    const last = this.spans.pop();
    if (last !== undefined && last.fromUs < atUs) this.spans.push({ ...last, toUs: atUs });
    this.now = next;
    this.spans.push({ ...next, fromUs: atUs, toUs: null });
  }
}
