/**
 * Aims a crash at a node that grants a vote or accepts entries without saving them. A program often omits the save on one rare path
 * only, and the next save repairs that. So a crash at a random time almost never shows it.
 *
 * This only aims. Whether the restart has lost something that a majority needed is decided by the checker.
 */

import type { NodeWorld, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { stageNames } from "../plan/stage-names.ts";
import { type StageCase, scheduleOf, wordsOf } from "../plan/stage-schedule.ts";
import type { RecordedRun } from "../run/result.ts";
import type { ClusterView } from "./cluster-view.ts";

/** What a node has reported, although its saved state has stayed the same. */
export type UnsavedChange = { readonly node: string; readonly what: "a vote" | "new entries" };

/** Finds such changes in the reports of one run. */
export class SaveWatch {
  readonly #world: Pick<NodeWorld, "saveCountOf">;
  readonly #view: ClusterView;
  /** By node: its latest report about its term, vote or log. */
  readonly #latest = new Map<string, { readonly atUs: number; readonly saveCount: number }>();
  /** Each node's votes and last entries. Reporting one again is no change. */
  readonly #known = new Set<string>();

  constructor(world: Pick<NodeWorld, "saveCountOf">, view: ClusterView) {
    this.#world = world;
    this.#view = view;
  }

  /** Call after the view has got the report. */
  add({ node, atUs, report }: ReportEvent): UnsavedChange | null {
    if (report.type !== "raft_role" && report.type !== "raft_vote" && report.type !== "raft_log") return null;
    const before = this.#latest.get(node);
    const saveCount = this.#world.saveCountOf(node);
    this.#latest.set(node, { atUs, saveCount });
    // The reports of one turn share its save. A program that has never saved this way may use files.
    const isUnsaved = saveCount > 0 && saveCount === before?.saveCount && atUs > before.atUs;
    // No other node counts a candidate's own vote, or a leader's own copy.
    if (report.type === "raft_vote") {
      const isNew = this.#isNew(`${node} votes in ${report.term}`);
      return isNew && isUnsaved && report.for !== node ? { node, what: "a vote" } : null;
    }
    if (report.type === "raft_role" || report.entries.length === 0) return null;
    const isNew = this.#isNew(
      `${node} has ${report.from + report.entries.length - 1} of ${report.entries.at(-1)?.term}`,
    );
    return isNew && isUnsaved && this.#view.of(node).role !== "leader" ? { node, what: "new entries" } : null;
  }

  #isNew(fact: string): boolean {
    const isNew = !this.#known.has(fact);
    this.#known.add(fact);
    return isNew;
  }
}

/** The same case with the aimed crash; `null` if the run has shown no unsaved change, or its stage allows no crash. */
export function withAimedCrash({ stage: record }: RecordedRun): StageCase | null {
  if (record?.hasUnsavedChange !== true) return null;
  const { stage, schedule } = record.stageCase;
  if (stageNames.indexOf(stage) < stageNames.indexOf("restart")) return null;
  return { ...record.stageCase, schedule: scheduleOf(["unsaved", ...wordsOf(schedule)]) };
}
