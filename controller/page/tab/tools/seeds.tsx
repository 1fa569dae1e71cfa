/** A hundred runs at once: how long clients waited in each, for any election timeout. */

import { useEffect, useState } from "preact/hooks";
import { seconds } from "../../../base/words.ts";
import type { SurveyedRun } from "../../worker/protocol.ts";
import { Dialog } from "../frame/dialog.tsx";
import type { PageProps } from "../props.ts";
import { ticksOf } from "../time.ts";
import { electionMsMin, withElectionTimeout } from "./election-timeout.ts";

const runs = 100;
const electionsMs = { max: 1_000, step: 20 } as const;
/** The size of the diagram in its own units. */
const [width, height, left] = [640, 200, 20] as const;
const dotRadius = 4;
/** The diagram ends at the first of these times that no run exceeds. */
const scalesUs = [500_000, 1_000_000, 2_000_000, 5_000_000, 10_000_000, 60_000_000] as const;

export function Seeds({ player, branch, onOpen }: PageProps) {
  const isOpen = player.ui.shownDialog.value === "seeds";
  const { bench, experiment } = branch.run;
  const [chosenMs, setChosenMs] = useState<number | null>(null);
  const electionMs = chosenMs ?? bench.timing.electionMinMs;
  const [results, setResults] = useState<readonly SurveyedRun[]>([]);
  useEffect(() => {
    if (!isOpen) return setChosenMs(null);
    setResults([]);
    const run = { ...branch.run, bench: withElectionTimeout(bench, electionMs), seed: 1, acts: [] };
    return player.engine.request({ type: "survey", run, count: runs }, (message) => {
      if (message.type === "surveyed") setResults((known) => [...known, message.result]);
    });
  }, [isOpen, electionMs]);
  const worst = results.reduce((most, { waitedUs }) => Math.max(most, waitedUs), 0);
  const scaleUs = scalesUs.find((us) => us >= worst) ?? worst;
  return (
    <Dialog player={player} name="seeds" title="A hundred runs">
      <p>
        Each dot is a run of {experiment.name} with another seed. The further right, the longer all clients waited for
        an answer. Click a dot to see why.
      </p>
      <label class="slider">
        A board asks for votes after at least {electionMs} ms without a message from a leader
        <input
          type="range"
          {...electionsMs}
          min={electionMsMin(bench)}
          value={electionMs}
          onChange={({ currentTarget }) => setChosenMs(Number(currentTarget.value))}
        />
      </label>
      <svg class="dots" viewBox={`0 0 ${width} ${height + 30}`} role="group" aria-label="The longest wait in each run">
        {placeDots(results, scaleUs).map(({ seed, waitedUs, x, y }) => (
          <circle
            key={seed}
            role="button"
            tabindex={0}
            aria-label={`Seed ${seed}: ${seconds(waitedUs)}`}
            cx={x}
            cy={y}
            r={dotRadius}
            onClick={() => {
              player.ui.dialog(null);
              onOpen({ seed, electionMs });
            }}
          >
            <title>
              seed {seed}: {seconds(waitedUs)}
            </title>
          </circle>
        ))}
        {ticksOf(0, scaleUs, width).map(({ atUs, label }) => (
          <text key={atUs} x={xOf(atUs, scaleUs)} y={height + 24}>
            {label}
          </text>
        ))}
      </svg>
      <p role="status">
        {results.length < runs
          ? `${results.length} of ${runs} runs`
          : `The longest wait of ${runs} runs: ${seconds(worst)}`}
      </p>
    </Dialog>
  );
}

type Dot = SurveyedRun & { readonly x: number; readonly y: number };

/** Dots that would overlap are stacked. */
function placeDots(results: readonly SurveyedRun[], scaleUs: number): readonly Dot[] {
  const stacks = new Map<number, number>();
  return results.map((result) => {
    const column = Math.round(xOf(result.waitedUs, scaleUs) / (2 * dotRadius + 1));
    const below = stacks.get(column) ?? 0;
    stacks.set(column, below + 1);
    return { ...result, x: column * (2 * dotRadius + 1), y: height - dotRadius - below * (2 * dotRadius + 1) };
  });
}

function xOf(us: number, scaleUs: number): number {
  return left + (us / scaleUs) * (width - 2 * left);
}
