/** The story of a stage's run: its steps, leaders and answers as sentences. */

import type { NodeWorld, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { stepOf } from "../report/story/raft-story.ts";

/** A sentence of the story. A step may rewrite its own, to add the result. */
export type StoryMoment = { readonly atUs: number; text: string; readonly isRequest?: true; kind?: string | undefined };

/** The story of one run. */
export class StageStory {
  /** In the order of time. */
  readonly moments: StoryMoment[] = [];
  readonly #world: Pick<NodeWorld, "nowUs">;

  constructor(world: Pick<NodeWorld, "nowUs">) {
    this.#world = world;
  }

  note(text: string): StoryMoment {
    const moment = { atUs: this.#world.nowUs, text };
    this.moments.push(moment);
    return moment;
  }

  /** Notes what a client does. See `StoryStep.kind`. */
  noteRequest(text: string, kind?: string): StoryMoment {
    return Object.assign(this.note(text), { isRequest: true, kind } as const);
  }

  /**
   * Of the many snapshots, notes those that a node installs or loads, and those that may take its store back.
   * @param commitIndex The node's commit index before this report.
   */
  noteSnapshot(event: ReportEvent, commitIndex: number): void {
    const { report } = event;
    if (report.type === "raft_service" && report.step !== "snapshot" && report.index > 0) this.note(stepOf(event).text);
    if (report.type !== "raft_log" || report.snapshot === undefined) return;
    const { text } = stepOf(event);
    if (report.snapshot.index < commitIndex) this.note(`${text} It had already committed entry ${commitIndex}.`);
    else if (report.from <= report.snapshot.index) this.note(text);
  }
}
