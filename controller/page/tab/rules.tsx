/** The rules of Raft that the user can break. The page then looks for a run in which a client gets a wrong answer. */

import { useEffect, useState } from "preact/hooks";
import type { Branch } from "./branch.ts";
import { Dialog } from "./dialog.tsx";
import type { Player } from "./player.ts";
import type { OpenRun, Ready } from "./ready.ts";

type RulesProps = {
  readonly player: Player;
  readonly branch: Branch;
  readonly ready: Ready;
  readonly onOpen: OpenRun;
};

/** How many seeds are tried before the search is given up. */
const seedsMax = 500;

export function Rules({ player, branch, ready, onOpen }: RulesProps) {
  const [wanted, setWanted] = useState<string | null>(null);
  const [tried, setTried] = useState(0);
  const isOpen = player.ui.shownDialog.value === "rules";
  useEffect(() => {
    if (!isOpen) setWanted(null);
  }, [isOpen]);
  useEffect(() => {
    if (wanted === null) return;
    setTried(0);
    const run = { ...branch.run, mutant: wanted, seed: 1, acts: [] };
    return player.engine.trySeeds({ type: "search", run, count: seedsMax, wanted: "wrong answer" }, (message) => {
      if (message.type !== "searched") return;
      setTried(message.seed);
      if (message.failure !== "wrong answer") return;
      setWanted(null);
      player.ui.dialog(null);
      onOpen({ seed: message.seed, mutant: wanted });
    });
  }, [wanted]);
  return (
    <Dialog player={player} name="rules" title="Break a rule">
      <p>
        Choose a rule that the boards will not follow. The page tries one seed after the other with{" "}
        {branch.run.experiment.name}, until a client gets a wrong answer.
      </p>
      {wanted !== null && (
        <p role="status">
          {tried < seedsMax
            ? `${wanted}: ${tried} seeds tried, all answers correct so far.`
            : `${wanted}: no wrong answer in ${seedsMax} seeds. Try it with another experiment.`}
        </p>
      )}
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
        {ready.mutants.map(({ name, consequence }) => (
          <li key={name}>
            <button type="button" aria-pressed={wanted === name} onClick={() => setWanted(name)}>
              <strong>{name}</strong> {consequence}
            </button>
          </li>
        ))}
      </ul>
    </Dialog>
  );
}
