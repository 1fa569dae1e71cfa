/** The learner chooses timeouts, and compares false suspicions with late ones. */

import { useEffect, useMemo, useState } from "preact/hooks";
import type { CourseStep } from "../../../course/syllabus/course.ts";
import { usePlayback } from "./playback.ts";
import { RunFrame } from "./run-frame.tsx";
import { beforeChoice, runWithTimeout, type TimeoutRun, timeoutsMs } from "./timeout-run.ts";

const task =
  "n2 sends heartbeats, pauses three times, and then dies. After a timeout of silence, n1 suspects that n2 is dead. Choose a timeout that is quick, but not fooled by a pause.";

export function TimeoutExercise({ step }: { readonly step: CourseStep }) {
  const [chosenMs, setChosenMs] = useState<number | null>(null);
  const [seen, setSeen] = useState<ReadonlyMap<number, TimeoutRun>>(new Map());
  const run = useMemo(() => (chosenMs === null ? null : runWithTimeout(chosenMs)), [chosenMs]);
  const preview = useMemo(beforeChoice, []);
  const playback = usePlayback(run ?? preview);
  const isOver = run !== null && playback.isOver;
  useEffect(() => {
    if (isOver) setSeen((before) => new Map(before).set(run.timeoutMs, run));
  }, [run, isOver]);
  const hasSeenBoth = new Set([...seen.values()].map(({ mistakes }) => mistakes > 0)).size === 2;
  const goal = hasSeenBoth ? null : "find a timeout with false suspicions, and one without";
  const ending = hasSeenBoth ? "No timeout is both quick and certain." : "Try another timeout.";
  const choose = (ms: number): void => {
    // A run that the learner cuts short still fills its column.
    if (run !== null) setSeen((before) => new Map(before).set(run.timeoutMs, run));
    setChosenMs(ms);
    playback.start();
  };
  const row = (heading: string, field: "mistakes" | "noticedMs") => (
    <tr>
      <th scope="row">{heading}</th>
      {timeoutsMs.map((ms) => (
        <td key={ms}>{seen.get(ms)?.[field] ?? "?"}</td>
      ))}
    </tr>
  );
  return (
    <RunFrame {...{ step, playback, goal }} text={isOver ? `${run.text} ${ending}` : task}>
      <table>
        <tbody>
          <tr>
            <th scope="row">timeout, in ms</th>
            {timeoutsMs.map((ms) => (
              <th key={ms} scope="col">
                <button type="button" class="choice" aria-pressed={ms === chosenMs} onClick={() => choose(ms)}>
                  {ms}
                </button>
              </th>
            ))}
          </tr>
          {row("false suspicions", "mistakes")}
          {row("ms until death is noticed", "noticedMs")}
        </tbody>
      </table>
    </RunFrame>
  );
}
