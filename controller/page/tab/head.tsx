/** The page header: what is shown, and a sentence about the latest event. */

import { useState } from "preact/hooks";
import { replicationOf } from "../../experiment/replication.ts";
import { parseReplication } from "./address.ts";
import { Aids } from "./aids.tsx";
import { withOtherReplication } from "./branch.ts";
import type { LiveBench } from "./live.ts";
import type { PageProps, RunProps } from "./props.ts";
import { formatMoment, withUnits } from "./time.ts";
import type { DialogName } from "./ui-state.ts";

export function Head({ player, branch, ready, onOpen }: PageProps) {
  const [isStoryOpen, setStoryOpen] = useState(false);
  const { run, film } = branch;
  const nowUs = player.nowUs.value;
  const hint = player.ui.hint.value;
  const sentence = film.summary.story.findLast(({ atUs }) => atUs <= nowUs);
  return (
    <header class="head">
      <nav aria-label="What is shown">
        <strong>Adrift</strong>
        {player.live !== null ? (
          <span>
            {run.bench.name}, {player.live.opened.isSimulated ? "simulated" : "live"}
            {replicationOf(run.experiment, run.bench) === "pull" && ", with pull"}
          </span>
        ) : run.recordedOn === "program" ? (
          <span>{run.experiment.name}</span>
        ) : (
          <Choices player={player} branch={branch} ready={ready} onOpen={onOpen} />
        )}
        {isServed && <a href="labs.html">labs</a>}
      </nav>
      <Aids player={player} />
      {player.live !== null && <Task live={player.live} />}
      <h1 class={hint === null ? "" : "hint"}>
        <time>{formatMoment(nowUs, player.spanUs.value)}</time>
        <button type="button" aria-expanded={isStoryOpen} onClick={() => setStoryOpen(!isStoryOpen)}>
          <span aria-live="polite">
            {withUnits(
              player.live?.notice.value ??
                hint ??
                player.explained.value?.text ??
                headline(sentence?.text ?? "The boards start, and wait for a leader."),
            )}
          </span>
        </button>
      </h1>
      {isStoryOpen && <Story player={player} branch={branch} onClose={() => setStoryOpen(false)} />}
    </header>
  );
}

/** What a person should do at the bench now. The terminal shows the same request, and it can be answered in either. */
function Task({ live }: { readonly live: LiveBench }) {
  const request = live.request.value;
  if (request === null) return null;
  return (
    <div class="task" role="alert">
      <p>{request.text}</p>
      <button type="button" onClick={() => live.answer("entered")}>
        Enter
      </button>
      <button type="button" class="quiet" onClick={() => live.answer("declined")}>
        never mind
      </button>
    </div>
  );
}

/** The first sentence of a line of the story. The others follow in the whole story. */
function headline(text: string): string {
  const end = text.indexOf(". ");
  return end === -1 ? text : text.slice(0, end + 1);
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

/** A page in a single file contains neither the editor nor the labs. */
const isServed = document.getElementById("worker") === null;

const replications = [{ name: "push" }, { name: "pull" }] as const;

/** The options for simulated runs. */
function Choices({ player, branch: { run }, ready, onOpen }: PageProps) {
  const other = withOtherReplication(run);
  const opener = (dialog: DialogName, label: string) => (
    <button type="button" class="quiet" onClick={() => player.ui.dialog(dialog)}>
      {label}
    </button>
  );
  return (
    <>
      <Choice label="Bench" value={run.bench.name} options={ready.benches} onChoose={(bench) => onOpen({ bench })} />
      <Choice
        label="Experiment"
        value={run.experiment.name}
        options={ready.experiments}
        onChoose={(experiment) => onOpen({ experiment })}
      />
      <Choice
        label="Replication"
        value={replicationOf(run.experiment, run.bench)}
        options={replications}
        onChoose={(name) => onOpen({ replication: parseReplication(name) })}
      />
      {run.recordedOn === undefined && (
        <button type="button" class="quiet shortcut" onClick={() => player.compare(other)}>
          beside {other.experiment.raft.replication}
        </button>
      )}
      <button type="button" class="quiet" onClick={() => onOpen({ seed: (player.run ?? run).seed + 1 })}>
        another run
      </button>
      {opener("compare", "compare")}
      {isServed && run.conditions === undefined && opener("editor", "edit")}
      {opener("seeds", "a hundred runs")}
      {opener("rules", "break a rule")}
    </>
  );
}

/** The whole story so far. Clicking a line seeks to its moment. */
function Story({ player, branch, onClose }: RunProps & { readonly onClose: () => void }) {
  return (
    <ol class="story">
      {branch.film.summary.story.map(({ atUs, text }, at) => (
        <li key={at} class={atUs > player.nowUs.value ? "future" : ""}>
          <button
            type="button"
            onClick={() => {
              player.seek(atUs);
              onClose();
            }}
          >
            <time>{formatMoment(atUs, player.spanUs.value)}</time> {text}
          </button>
        </li>
      ))}
    </ol>
  );
}
