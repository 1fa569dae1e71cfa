/** A hint that events can be clicked, shown once; afterwards it shows how to end an explanation. */

import type { Row } from "./layout.ts";
import type { Player } from "./player.ts";

export function StripNote({ player, rows }: { readonly player: Player; readonly rows: readonly Row[] }) {
  const clients = rows.at(-1);
  if (clients === undefined || (player.hasExplained && player.explained.value === null)) return null;
  return (
    <p class="strip-note" style={{ top: `${clients.y - clients.height / 2}px` }}>
      {player.explained.value === null ? (
        "click a message or a bar to see what led to it"
      ) : (
        // The strip would take this click.
        <button
          type="button"
          class="quiet"
          title="Key Esc"
          onPointerDown={(event) => event.stopPropagation()}
          onClick={(event) => {
            event.stopPropagation();
            player.endExplanation();
          }}
        >
          show everything again
        </button>
      )}
    </p>
  );
}
