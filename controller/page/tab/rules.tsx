/** The rules that the user can break. The page then opens a run that fails because of that. */

import { useEffect, useState } from "preact/hooks";
import { count } from "../../words.ts";
import { Dialog } from "./dialog.tsx";
import { failingStarts, findFailingRun, type Progress } from "./failing-runs.ts";
import type { FailingStart } from "./failing-start.ts";
import type { PageProps } from "./props.ts";
import { readOffered } from "./ready.ts";

const noProgress: Progress = { tried: 0, isOver: false, run: null };
/** How much time the strip shows before a failure. */
const spanUs = 3_200_000;

export function Rules({ player, branch, ready, onOpen }: PageProps) {
  const [wanted, setWanted] = useState<FailingStart | null>(null);
  const [progress, setProgress] = useState(noProgress);
  const isOpen = player.ui.shownDialog.value === "rules";
  useEffect(() => {
    if (!isOpen) setWanted(null);
  }, [isOpen]);
  useEffect(() => {
    if (wanted === null) return;
    setProgress(noProgress);
    // Not `ready`, in which a stored run's experiment replaces the ready one of the same name.
    return findFailingRun(player.engine, wanted, readOffered(), (now) => {
      setProgress(now);
      if (now.run === null) return;
      player.ui.dialog(null);
      player.isPlaying.value = false;
      player.showSpan(spanUs);
      player.compare(null);
      player.open(now.run, null);
    });
  }, [wanted]);
  return (
    <Dialog player={player} name="rules" title="Break a rule">
      <p>
        Choose a rule that the boards will not follow. The page simulates a run that exposes it, and stops at a client's
        wrong answer or, if no experiment shows one, at the broken invariant.
      </p>
      <ul class="rules">
        {branch.run.mutant !== null && (
          <li>
            <button
              type="button"
              onClick={() => {
                player.ui.dialog(null);
                onOpen({ mutant: null });
              }}
            >
              <strong>Follow all rules again</strong>
            </button>
          </li>
        )}
        {failingStarts.map((start) => (
          <li key={start.mutant}>
            <button type="button" aria-pressed={wanted === start} onClick={() => setWanted(start)}>
              {ready.mutants.find(({ name }) => name === start.mutant)?.consequence}
              <br />
              <small>
                {start.mutant}: {start.shows}
              </small>
            </button>
            {wanted === start && <p role="status">{statusOf(progress)}</p>}
          </li>
        ))}
      </ul>
    </Dialog>
  );
}

function statusOf({ tried, isOver, run }: Progress): string {
  if (isOver && run === null) return `None of ${count(tried, "seed")} fails. "adrift fuzz --mutant" searches further.`;
  return tried === 0 || isOver ? "Simulating…" : `Searching: ${count(tried, "seed")} tried.`;
}
