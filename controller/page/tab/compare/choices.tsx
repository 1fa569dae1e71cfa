/** The runs that the current one can be compared with. */

import { replicationOf } from "../../../experiment/replication.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { type Branch, withOtherReplication } from "../branch.ts";
import { Dialog } from "../frame/dialog.tsx";
import type { PageProps } from "../props.ts";
import { ownActs, replicationTexts } from "./titles.ts";

export function Choices({ player, branch }: PageProps) {
  const others = player.branches.value.filter((each) => each !== branch);
  return (
    <Dialog player={player} name="compare" title="Compare this run with">
      <ul class="rules">
        {choicesFor(branch, others).map(({ title, text, run }) => (
          <li key={text}>
            <button
              type="button"
              onClick={() => {
                player.ui.dialog(null);
                player.compare(run);
              }}
            >
              <strong>{title}</strong> {text}
            </button>
          </li>
        ))}
      </ul>
      <p>“adrift open RUN RUN” compares two stored runs.</p>
    </Dialog>
  );
}

type Choice = { readonly title: string; readonly text: string; readonly run: RunDescription };

function choicesFor({ run }: Branch, others: readonly Branch[]): readonly Choice[] {
  // With other settings, it is no longer the stored run.
  const { name: _, recordedOn, ...settings } = run;
  const choices = others.map((other): Choice => {
    const text = ownActs(other.run, run) || `without: ${ownActs(run, other.run)}`;
    return { title: "The other branch,", text, run: other.run };
  });
  if (run.mutant !== null) {
    const text = `in which the boards do not break the rule: ${run.mutant}`;
    choices.push({ title: "The same run,", text, run: { ...settings, mutant: null } });
  }
  if (recordedOn === undefined) {
    const other = withOtherReplication(run);
    const replication = replicationTexts[replicationOf(other.experiment, other.bench)];
    choices.push({ title: "The same seed,", text: `with ${replication}`, run: other });
    const text = "which shows how much depends on chance";
    choices.push({ title: "Another seed,", text, run: { ...settings, seed: run.seed + 1 } });
  } else {
    choices.push({ title: "The simulator,", text: "which runs the same experiment on the same bench", run: settings });
  }
  return choices;
}
