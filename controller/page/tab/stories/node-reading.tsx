/** The reading of a story that runs an algorithm, and its picture. */

import { signal } from "@preact/signals-core";
import { type Action, ClusterView } from "../../cluster-view/cluster-view.tsx";
import { Diagram } from "../../diagram/diagram.tsx";
import { durationMsOf, type Frame, frameAt } from "../../stories/nodes/frames.ts";
import { diagramOf, type NodeStep } from "../../stories/nodes/node-story.ts";
import { Bars } from "../bars/bars.tsx";
import { Reading } from "./reading.ts";

export class NodeReading extends Reading<NodeStep> {
  readonly playedMs = signal(0);
  /** The frame at which the reader has taken over; `undefined` while the story plays. Each step resets it. */
  readonly tried = signal<Frame | undefined>(undefined);

  /** Where "try it from here" begins: after the step, unless that would give its outcome away. */
  get frameToTry(): Frame | undefined {
    return this.step.clip.at(this.isOutcomeHidden ? 0 : -1);
  }

  get isMoving(): boolean {
    return this.step.clip.length > 1;
  }

  play(): void {
    this.enter();
    this.phase.value = "play";
  }

  finish(): void {
    this.playedMs.value = Number.POSITIVE_INFINITY;
    this.phase.value = "done";
  }

  tick(elapsedMs: number): void {
    if (this.phase.peek() !== "play") return;
    const playedMs = this.playedMs.peek() + elapsedMs;
    if (playedMs < durationMsOf(this.step.clip)) this.playedMs.value = playedMs;
    else this.finish();
  }

  protected enter(): void {
    this.playedMs.value = 0;
    this.tried.value = undefined;
  }
}

export function NodePicture({ reading }: { readonly reading: NodeReading }) {
  const { step, phase, playedMs, isOutcomeHidden } = reading;
  const frame = frameAt(step.clip, playedMs.value);
  const diagram = diagramOf(reading.steps, step, frame);
  const actionOf = ({ name }: { readonly name: string }): Action | null =>
    phase.value === "act" && step.act?.target === name
      ? { label: step.act.prompt, isAsked: true, run: () => reading.play() }
      : null;
  return (
    <div class="step-picture">
      <ClusterView
        data={frame}
        marked={isOutcomeHidden ? [] : step.focus}
        cableAction={actionOf}
        panelAction={actionOf}
      />
      {diagram && <Diagram {...diagram} />}
      {frame.barChart && <Bars {...frame.barChart} />}
    </div>
  );
}
