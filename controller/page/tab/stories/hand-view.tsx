/** "Try it from here" in a story of nodes: the reader moves the run, while its guarantee is watched. */

import { signal } from "@preact/signals-core";
import { useMemo, useState } from "preact/hooks";
import type { Action } from "../../../course/trace/play.ts";
import { ClusterView } from "../../cluster-view/cluster-view.tsx";
import { Diagram } from "../../diagram/diagram.tsx";
import { viewActions } from "../../play/actions.tsx";
import { PlayControls } from "../../play/controls.tsx";
import { durationMsOf, type Frame, frameAt } from "../../stories/nodes/frames.ts";
import { playFrom } from "../../stories/nodes/hand-run.ts";
import type { Handover } from "../../stories/nodes/handover.ts";
import { emphasizeSince } from "../../stories/nodes/past.ts";
import { useFrames } from "../frames.ts";
import { reducedMotion } from "../reduced-motion.ts";

/** An action plays faster than a story's move, since the reader waits for it. */
const speed = 4;
/** The diagram keeps this much room for what comes, so that its scale stays. */
const roomAhead = 8;
const invitation = "Your turn: decide about each message, or click a cable or a node.";

/** The words, the picture and the controls. */
export function HandView({ from, handover }: { readonly from: Frame; readonly handover: Handover }) {
  const [{ actions, isNew }, setActions] = useState({ actions: [] as readonly Action[], isNew: false });
  const { trace, clip } = useMemo(() => playFrom(from, handover, actions), [from, actions]);
  const motion = useMemo(() => motionOf(isNew && !reducedMotion.matches ? durationMsOf(clip) : 0), [clip]);
  useFrames(motion);
  const { problem, choices, steps } = trace;
  const frame = frameAt(clip, motion.playedMs.value);
  const { past } = frame;
  const act = (action: Action) => setActions({ actions: [...actions, action], isNew: true });
  const undo = () => setActions({ actions: actions.slice(0, -1), isNew: false });
  // A node's messages to itself follow the event that the reader has caused.
  const event = steps.find(({ moveCount }) => moveCount === steps.at(-1)?.moveCount);
  return (
    <>
      <section class="step-words by-hand" aria-label="Your run" aria-live="polite">
        <p class="step-text">{problem ?? (actions.length === 0 ? invitation : event?.text)}</p>
        <p class={problem === undefined ? "watched" : "watched broken"}>
          <b>{problem === undefined ? "✓ Holds so far:" : "✗ Broken:"}</b> {handover.settings.byHand.guarantee}
        </p>
      </section>
      <div class="step-picture">
        <ClusterView data={frame} {...viewActions(choices, act)} />
        {past && (
          <Diagram
            data={emphasizeSince(clip[0].past ?? past, past)}
            now={past.now}
            end={Math.max(past.now, (from.past?.now ?? 0) + roomAhead)}
          />
        )}
        <PlayControls choices={choices} onAct={act}>
          <button type="button" aria-disabled={actions.length === 0} onClick={undo}>
            Undo
          </button>
        </PlayControls>
      </div>
    </>
  );
}

function motionOf(durationMs: number) {
  const playedMs = signal(durationMs === 0 ? Number.POSITIVE_INFINITY : 0);
  function tick(elapsedMs: number): void {
    const nextMs = playedMs.peek() + speed * elapsedMs;
    playedMs.value = nextMs < durationMs ? nextMs : Number.POSITIVE_INFINITY;
  }
  return { playedMs, tick };
}
