/** The coordination service at the shown moment, to the left of the strip: its sessions, its tree, and the watches that fired. */

import { useErrorBoundary, useMemo, useState } from "preact/hooks";
import { messageOf } from "../../../../../device/errors.ts";
import type { PanelProps } from "../../extras.ts";
import { logAt } from "../../logs.ts";
import { Replay } from "./replay.ts";
import { Sessions } from "./sessions.tsx";
import { Tree } from "./tree.tsx";
import { Watches } from "./watches.tsx";

export function Panel(props: PanelProps) {
  const [error] = useErrorBoundary();
  if (error === undefined) return <Parts {...props} />;
  // A stored run may have been edited. The rest of the page works without this panel.
  return <section class="service">{`The records of sessions and the tree are damaged: ${messageOf(error)}`}</section>;
}

function Parts({ player, film }: PanelProps) {
  const [isOpen, setOpen] = useState(true);
  const latest = useMemo(() => new Replay(), []);
  const onBoard = useMemo(() => new Replay(), []);
  const nowUs = player.nowUs.value;
  const state = latest.to(film.coordination, nowUs);
  const board = player.ui.selected.value;
  const place = film.bench.boards.findIndex(({ name }) => name === board);
  const shown = place === -1 ? state : onBoard.to(film.coordination, nowUs, logAt(film, place, nowUs, 0).committed);
  return (
    <section class={isOpen ? "service open" : "service"} aria-label="Coordination service">
      <button type="button" class="quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {isOpen ? "hide" : "sessions and tree"}
      </button>
      {isOpen && (
        <>
          <Sessions state={state} film={film} nowUs={nowUs} />
          {state.index > 0 && (
            <Tree state={state} nodes={shown.nodes} index={shown.index} board={place === -1 ? null : board} />
          )}
          {state.lost !== null && <p>{whyNoTree(state.lost)}</p>}
          <Watches state={state} nowUs={nowUs} />
        </>
      )}
    </section>
  );
}

/** @param lost the first entry whose effect was not recorded; 0 if none were recorded */
function whyNoTree(lost: number): string {
  return lost === 0
    ? "This run was stored without its tree: earlier versions of Adrift recorded only simulated ones."
    : `The tree is unknown from entry ${lost} of the log on, which was not recorded.`;
}
