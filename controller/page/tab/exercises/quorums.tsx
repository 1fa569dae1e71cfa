/** The learner chooses the sizes of quorums, and predicts what a read returns. */

import { useEffect, useMemo, useState } from "preact/hooks";
import type { QuorumSizes } from "../../../../device/algorithms/register/index.ts";
import type { CourseStep } from "../../../course/syllabus/course.ts";
import { usePlayback } from "./playback.ts";
import { ids, outcomes, runWithQuorums } from "./quorum-run.ts";
import { RunFrame } from "./run-frame.tsx";

const task =
  "Five nodes have x = old. A write stores x = new on only the last W of them. Then n5 crashes. A read needs the answers of the first R nodes, and returns the newest value among them. Choose W and R: what does the read return?";

export function QuorumExercise({ step }: { readonly step: CourseStep }) {
  const [sizes, setSizes] = useState<QuorumSizes>({ read: 2, write: 2 });
  const [guess, setGuess] = useState<string | null>(null);
  const [unpredicted, setUnpredicted] = useState(outcomes);
  const run = useMemo(() => runWithQuorums(sizes), [sizes]);
  const playback = usePlayback(run);
  const [isOver, isRight] = [playback.isOver, guess === run.outcome];
  useEffect(() => {
    if (isOver && isRight) setUnpredicted((before) => before.filter((outcome) => outcome !== guess));
  }, [run, isOver]);
  const goal = unpredicted.length === 0 ? null : `still to predict: ${unpredicted.join(", ")}`;
  const result = `${isRight ? "Right:" : "No, the result is"} “${run.outcome}”. ${run.text} Try other sizes.`;
  const predict = (outcome: string): void => {
    if (guess !== null) return;
    setGuess(outcome);
    playback.start();
  };
  const sizeChoice = (label: string, quorum: keyof QuorumSizes) => (
    <label>
      {label}{" "}
      <select
        class="choice"
        value={sizes[quorum]}
        onChange={({ currentTarget }) => {
          setSizes({ ...sizes, [quorum]: Number(currentTarget.value) });
          setGuess(null);
          playback.reset();
        }}
      >
        {ids.map((id, at) => (
          <option key={id}>{at + 1}</option>
        ))}
      </select>
    </label>
  );
  return (
    <RunFrame {...{ step, playback, goal }} text={isOver ? result : task}>
      <p class="guesses">
        {sizeChoice("Write: W =", "write")}
        {sizeChoice("Read: R =", "read")}
        <span role="group" aria-label="Your prediction">
          You expect
          {outcomes.map((outcome) => (
            <button
              key={outcome}
              type="button"
              class="choice"
              aria-pressed={outcome === guess}
              aria-disabled={guess !== null}
              onClick={() => predict(outcome)}
            >
              {outcome}
            </button>
          ))}
        </span>
      </p>
    </RunFrame>
  );
}
