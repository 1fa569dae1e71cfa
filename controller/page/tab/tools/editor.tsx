/** Edits the current experiment. `adrift run` runs the same file on any bench. */

import { useEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../../../../device/errors.ts";
import type { Experiment } from "../../../experiment/model.ts";
import { withPaper } from "../../../experiment/paper.ts";
import { withReplication } from "../../../experiment/replication.ts";
import type { EditorProgram } from "../../editor/program.ts";
import { Dialog } from "../frame/dialog.tsx";
import { loadScript } from "../load-script.ts";
import type { RunProps } from "../props.ts";

declare const adriftEditor: EditorProgram;

/** What the user has written. */
type Draft = {
  /** The experiment that was shown while this was written. The draft is kept as long as that one is shown. */
  readonly shown: Experiment | null;
  readonly text: string;
  /** `null` while the text has problems. */
  readonly experiment: Experiment | null;
};

const noDraft: Draft = { shown: null, text: "", experiment: null };

export function Editor({ player, branch }: RunProps) {
  const element = useRef<HTMLDivElement>(null);
  const [draft, setDraft] = useState(noDraft);
  const [failure, setFailure] = useState<string | null>(null);
  const isOpen = player.ui.shownDialog.value === "editor";
  const shown = branch.run.experiment;
  const { text, experiment } = draft.shown === shown ? draft : noDraft;
  useEffect(() => {
    if (!isOpen) return;
    setFailure(null);
    let isClosed = false;
    let close = (): void => {
      isClosed = true;
    };
    openEditor(element.current, text || null, shown.name, (edited, written) => {
      setDraft({ shown, text: written, experiment: edited });
    }).then(
      (opened) => {
        if (isClosed) opened();
        else close = opened;
      },
      (error: unknown) => setFailure(messageOf(error)),
    );
    return () => close();
  }, [isOpen]);
  return (
    <Dialog player={player} name="editor" title="Edit the experiment">
      {failure !== null && <p role="alert">{failure}</p>}
      <div class="editor" ref={element} />
      <p class="buttons">
        <button
          type="button"
          disabled={experiment === null}
          onClick={() => {
            if (experiment === null) return;
            player.ui.dialog(null);
            // The choices made on the page stay, unless the text makes them.
            const { replication, paper } = { ...shown.raft, ...experiment.raft };
            const next = withPaper(withReplication(experiment, replication), paper);
            setDraft({ ...draft, shown: next });
            player.open({ ...branch.run, experiment: next, acts: [] }, null);
          }}
        >
          Run it here
        </button>
        <a download={`${shown.name}.yaml`} href={`data:text/yaml;charset=utf-8,${encodeURIComponent(text)}`}>
          Save the file
        </a>
        <span>Then “adrift run {shown.name}.yaml” runs it, also on real boards.</span>
      </p>
    </Dialog>
  );
}

/**
 * Loads the editor's script on first use, and opens a text. Rejects if the server does not answer.
 *
 * @param text `null` opens the built-in experiment called `name`
 */
async function openEditor(
  parent: HTMLElement | null,
  text: string | null,
  name: string,
  onChange: (experiment: Experiment | null, text: string) => void,
): Promise<() => void> {
  if (!("adriftEditor" in globalThis)) await loadScript("editor.js");
  const opened = text ?? (await readExperiment(name));
  return parent === null ? () => undefined : adriftEditor.open(parent, opened, onChange);
}

async function readExperiment(name: string): Promise<string> {
  const response = await fetch(`experiments/${name}.yaml`);
  return response.ok ? await response.text() : `name: ${name}\nduration: 20s\n`;
}
