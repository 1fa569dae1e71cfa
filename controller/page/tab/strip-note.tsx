/** A hint that events can be clicked, until the first click. During an explanation, a button that ends it. */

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
        // Stop propagation, or the strip would handle this click.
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
