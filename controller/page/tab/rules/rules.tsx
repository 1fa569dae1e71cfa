/** The rules that the user can break. The page then opens a run that fails because of that. */

import { effect } from "@preact/signals-core";
import { useEffect, useState } from "preact/hooks";
import { count } from "../../../base/words.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { type Embedded, readOffered } from "../embedded.ts";
import { Dialog } from "../frame/dialog.tsx";
import type { Player } from "../player.ts";
import type { PageProps } from "../props.ts";
import { entriesToShow, failingStarts, findFailingRun, type Progress } from "./failing-runs.ts";
import type { FailingStart } from "./failing-start.ts";
import { type RaftRule, raftRules } from "./raft-rules.ts";
import { openRule } from "./rule-run.ts";

const noProgress: Progress = { tried: 0, isOver: false, run: null };
/** How much time the timeline shows before a failure. */
const spanUs = 3_200_000;

export function Rules({ player, branch, embedded, onOpen }: PageProps) {
  const [wanted, setWanted] = useState<FailingStart | null>(null);
  const [progress, setProgress] = useState(noProgress);
  const isOpen = player.ui.shownDialog.value === "rules";
  useEffect(() => {
    if (!isOpen) setWanted(null);
  }, [isOpen]);
  useEffect(() => {
    if (wanted === null) return;
    setProgress(noProgress);
    // Not `embedded`, in which a stored run's experiment replaces the built-in one of the same name.
    return findFailingRun(player.engine, wanted, readOffered(), (now) => {
      setProgress(now);
      if (now.run !== null) openFailure(player, now.run);
    });
  }, [wanted]);
  const open = (rule: RaftRule): void => {
    player.ui.dialog(null);
    player.showView(rule.breach.view);
    player.ui.logFocus.value = { indexes: rule.entries, hidesProgress: true };
    openRule(player, rule, true, embedded, rule.breach.atUs);
  };
  const itemOf = ({ name, consequence }: Embedded["mutants"][number]) => {
    const start = failingStarts.find(({ mutant }) => mutant === name);
    if (start === undefined) return null;
    return (
      <li key={name}>
        <button type="button" aria-pressed={wanted === start} onClick={() => setWanted(start)}>
          {consequence.split("`").map((part, place) => (place % 2 === 0 ? part : <code key={place}>{part}</code>))}
          <br />
          <small>
            {name}: {start.shows}
          </small>
        </button>
        {wanted === start && <p role="status">{statusOf(progress)}</p>}
      </li>
    );
  };
  const others = embedded.mutants.filter(({ name }) => raftRules.every(({ mutant }) => mutant !== name));
  return (
    <Dialog player={player} name="rules" title="Break a rule">
      <p>Choose a rule of Raft. Three boards will break it, and you will get a wrong answer.</p>
      <ul class="rules first">
        {raftRules.map((rule) => (
          <li key={rule.mutant}>
            <button type="button" onClick={() => open(rule)}>
              {rule.text}
            </button>
          </li>
        ))}
      </ul>
      {branch.run.mutant !== null && (
        <p>
          <button
            type="button"
            class="quiet"
            onClick={() => {
              player.ui.dialog(null);
              onOpen({ mutant: null });
            }}
          >
            Follow all rules again
          </button>
        </p>
      )}
      <h3>More to break</h3>
      <p>These are listed by their damage. Their runs are larger, so the page needs a moment to find the violation.</p>
      {[...new Set(others.map(({ service }) => service))].map((group) => {
        const members = others.filter(({ service }) => service === group);
        return (
          <details key={group ?? ""} class="rule-group">
            <summary>
              {group === undefined ? "Raft" : `The ${group.replaceAll("-", " ")} service`} ({members.length})
            </summary>
            <ul class="rules">{members.map(itemOf)}</ul>
          </details>
        );
      })}
    </Dialog>
  );
}

/** Shows a run at its failure, with the entries that its verdict names. */
function openFailure(player: Player, run: RunDescription): void {
  player.ui.dialog(null);
  player.isPlaying.value = false;
  player.showSpan(spanUs);
  player.compare(null);
  player.open(run, null);
  const stop = effect(() => {
    const branch = player.branch.value;
    if (branch?.run !== run) return;
    stop();
    const indexes = entriesToShow(branch.film);
    player.showView(indexes.length === 0 ? "messages" : "logs");
    player.ui.logFocus.value = { indexes };
  });
}

function statusOf({ tried, isOver, run }: Progress): string {
  if (isOver && run === null)
    return `None of ${count(tried, "seed")} fails. "adrift fuzz --mutant NAME" searches further.`;
  return tried === 0 || isOver ? "Simulating…" : `Searching: ${count(tried, "seed")} tried.`;
}
