/** The first line of the page, in the order of reading: what is shown, what to try, and where to go. The rest is folded. */

import { useState } from "preact/hooks";
import { replicationOf } from "../../../experiment/replication.ts";
import { links } from "../../links.ts";
import { parseReplication } from "../address.ts";
import { withOtherReplication } from "../branch.ts";
import { isServed } from "../page-course.ts";
import type { Player } from "../player.ts";
import type { PageProps } from "../props.ts";
import { HomeLink } from "../start/screen.tsx";
import { storyAddress } from "../stories/loader.tsx";
import type { DialogName } from "../ui-state.ts";
import { CopyLink, exactHash } from "./copy-link.tsx";

export function Navigation(props: PageProps) {
  const [isUnfolded, setUnfolded] = useState(false);
  const { player, branch } = props;
  const isSimulated = player.live === null && branch.run.recordedOn !== "program";
  // The way back takes the room of the links that lead elsewhere.
  const hasLinks = storyAddress.value === null || !isSimulated;
  return (
    <nav aria-label="What is shown">
      <HomeLink player={player} />
      {storyAddress.value !== null && (
        <a href={storyAddress.value}>back to the {storyAddress.value.startsWith("#try/") ? "task" : "story"}</a>
      )}
      <span class="shown">{isSimulated ? <RunChoice {...props} /> : describeRun(props)}</span>
      {hasLinks && isSimulated && <a href={links.gallery}>experiments</a>}
      {isSimulated && <Opener player={player} dialog="rules" label="break a rule" />}
      {hasLinks && isServed && <a href="labs.html">labs</a>}
      {player.live === null && <CopyLink hashOf={() => exactHash(player, props.embedded)} />}
      {isSimulated && (
        <button type="button" class="quiet fold" aria-expanded={isUnfolded} onClick={() => setUnfolded(!isUnfolded)}>
          more
        </button>
      )}
      {isSimulated && isUnfolded && <RareChoices {...props} />}
    </nav>
  );
}

/** The name of a run that the user cannot exchange for another. */
function describeRun({ player: { live }, branch: { run } }: PageProps): string {
  if (live === null) return run.experiment.name;
  const pull = replicationOf(run.experiment, run.bench) === "pull" ? ", with pull" : "";
  return `${run.bench.name}, ${live.opened.isSimulated ? "simulated" : "live"}${pull}`;
}

/** Reads as "cut-leader on five-boards". */
function RunChoice({ branch: { run }, embedded, onOpen }: PageProps) {
  return (
    <>
      {run.experiment.name} on
      <Choice label="Bench" value={run.bench.name} options={embedded.benches} onChoose={(bench) => onOpen({ bench })} />
    </>
  );
}

const replications = [{ name: "push" }, { name: "pull" }] as const;

/** A line of its own, which moves the picture down instead of covering it. */
function RareChoices({ player, branch: { run }, onOpen }: PageProps) {
  const other = withOtherReplication(run);
  return (
    <div class="more">
      <button type="button" class="quiet" onClick={() => onOpen({ seed: (player.run ?? run).seed + 1 })}>
        another run
      </button>
      <Opener player={player} dialog="seeds" label="a hundred runs" />
      <Opener player={player} dialog="compare" label="compare" />
      {isServed && run.conditions === undefined && <Opener player={player} dialog="editor" label="edit" />}
      <span class="shown">
        replication
        <Choice
          label="Replication"
          value={replicationOf(run.experiment, run.bench)}
          options={replications}
          onChoose={(name) => onOpen({ replication: parseReplication(name) })}
        />
      </span>
      {run.recordedOn === undefined && (
        <button type="button" class="quiet" onClick={() => player.compare(other)}>
          beside {other.experiment.raft.replication}
        </button>
      )}
      {storyAddress.value !== null && <a href={links.gallery}>experiments</a>}
      {storyAddress.value !== null && isServed && <a href="labs.html">labs</a>}
    </div>
  );
}

type OpenerProps = { readonly player: Player; readonly dialog: DialogName; readonly label: string };

function Opener({ player, dialog, label }: OpenerProps) {
  return (
    <button type="button" class="quiet" onClick={() => player.ui.dialog(dialog)}>
      {label}
    </button>
  );
}

type ChoiceProps = {
  readonly label: string;
  readonly value: string;
  readonly options: readonly { readonly name: string }[];
  readonly onChoose: (name: string) => void;
};

function Choice({ label, value, options, onChoose }: ChoiceProps) {
  return (
    <select aria-label={label} value={value} onChange={({ currentTarget }) => onChoose(currentTarget.value)}>
      {options.every(({ name }) => name !== value) && <option>{value}</option>}
      {options.map(({ name }) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
}
