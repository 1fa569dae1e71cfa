/** The same pauses and the same death, as a detector with a chosen timeout judges them. */

import { heartbeatDetector } from "../../../../device/algorithms/detector/index.ts";
import { Heartbeats } from "../../stories/nodes/heartbeats.ts";
import { type NodeStep, step } from "../../stories/nodes/node-story.ts";

export const timeoutsMs = [150, 300, 450, 600, 1500] as const;
const pausesMs = [200, 500, 400];

/** `noticedMs` is the time from the death to the suspicion. */
export type TimeoutRun = NodeStep & {
  readonly timeoutMs: number;
  readonly mistakes: number;
  readonly noticedMs: number;
};

export function runWithTimeout(timeoutMs: number): TimeoutRun {
  const pair = new Heartbeats(heartbeatDetector(timeoutMs));
  for (const pauseMs of pausesMs) {
    pair.pause(pauseMs);
    pair.beat();
    pair.beat();
  }
  pair.crash();
  const [mistakes, noticedMs] = [pair.mistakes, pair.view.silenceMs];
  const text =
    mistakes > 0
      ? `n1 noticed the death after ${noticedMs} ms. But it also suspected the living n2 in ${mistakes} of its ${pausesMs.length} pauses.`
      : `No false suspicion, but n1 trusted a dead node for ${noticedMs} ms. The longest pause was ${Math.max(...pausesMs)} ms, and tomorrow's may be longer.`;
  return { ...step(pair.script, { title: `${timeoutMs} ms`, text }), timeoutMs, mistakes, noticedMs };
}

/** The two nodes, without the lines that would show a timeout. */
export function beforeChoice(): NodeStep {
  const run = runWithTimeout(timeoutsMs[0]);
  const [first] = run.clip;
  return { ...run, clip: [{ ...first, machines: first.machines.map((panel) => ({ ...panel, lines: [] })) }] };
}
