/** Chooses the picture: the cluster view alone, or beside the messages, the logs, or both. */

import { hasLogs } from "../branch.ts";
import type { Player } from "../player.ts";
import { views } from "../ui-state.ts";

export function ViewChoice({ player }: { readonly player: Player }) {
  const branch = player.branch.value;
  const offered =
    branch === null || hasLogs(branch) ? views : views.filter((view) => view !== "logs" && view !== "both");
  return (
    <fieldset class="view-choice" aria-label="Show" title="Keys v and l">
      {offered.map((view) => (
        <button
          key={view}
          type="button"
          name={view}
          aria-pressed={player.ui.view.value === view}
          onClick={() => player.showView(view)}
        >
          {view === "bench" ? "cluster" : view}
        </button>
      ))}
    </fieldset>
  );
}
