/** The buttons that are always visible: large type, and the legend. */

import type { Player } from "../player.ts";

export function HelpButtons({ player }: { readonly player: Player }) {
  return (
    <p class="help-buttons">
      <ProjectorButton player={player} />
      <button type="button" aria-label="Legend and keys" onClick={() => player.ui.dialog("legend")}>
        ?
      </button>
    </p>
  );
}

export function ProjectorButton({ player }: { readonly player: Player }) {
  return (
    <button
      type="button"
      title="Large type for a projector: key p"
      aria-label="Large type for a projector"
      aria-pressed={player.ui.isProjected.value}
      onClick={() => {
        player.ui.isProjected.value = !player.ui.isProjected.value;
      }}
    >
      A<sup>{player.ui.isProjected.value ? "−" : "+"}</sup>
    </button>
  );
}
