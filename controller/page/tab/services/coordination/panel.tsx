/** The coordination service at the shown moment: its sessions, tree and watches. */

import { useMemo } from "preact/hooks";
import { type CoordinationEvent, dropEventsBefore } from "../../../../experiment/services/coordination/state.ts";
import { logAt } from "../../logs.ts";
import type { ContentProps, ServicePanel } from "../service-panel.ts";
import { Replay } from "./replay.ts";
import { Sessions } from "./sessions.tsx";
import { Tree } from "./tree.tsx";
import { lockView } from "./view.ts";
import { Watches } from "./watches.tsx";

export const coordinationPanel: ServicePanel<CoordinationEvent> = {
  ...lockView,
  title: "Coordination service",
  subject: "locks, sessions and tree",
  Content,
  dropEventsBefore,
};

function Content({ player, film, events }: ContentProps<CoordinationEvent>) {
  const latest = useMemo(() => new Replay(), []);
  const onBoard = useMemo(() => new Replay(), []);
  const nowUs = player.nowUs.value;
  const state = latest.to(events, nowUs);
  const board = player.ui.selected.value;
  const place = film.placeOf(board);
  const shown = place === -1 ? state : onBoard.to(events, nowUs, logAt(film, place, nowUs, 0).committed);
  return (
    <div class="coordination">
      <Sessions state={state} film={film} nowUs={nowUs} />
      {state.index > 0 && (
        <Tree state={state} nodes={shown.nodes} index={shown.index} board={place === -1 ? null : board} />
      )}
      {state.lost !== null && <p>{whyNoTree(state.lost)}</p>}
      <Watches state={state} nowUs={nowUs} />
    </div>
  );
}

/** @param lost the first entry whose effect was not recorded; 0 if none were recorded */
function whyNoTree(lost: number): string {
  return lost === 0
    ? "This run was stored without its tree: earlier versions of Adrift recorded only simulated ones."
    : `The tree is unknown from entry ${lost} of the log on, which was not recorded.`;
}
