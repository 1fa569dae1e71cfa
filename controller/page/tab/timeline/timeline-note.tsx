/** A hint that events can be clicked, and a button that explains an election or ends the explanation. */

import { withExtras } from "../extras.ts";
import type { Player } from "../player.ts";
import type { Row } from "./layout.ts";

export function TimelineNote({ player, rows }: { readonly player: Player; readonly rows: readonly Row[] }) {
  const clients = rows.at(-1);
  if (clients === undefined) return null;
  const spans = player.branch.value?.film.summary.boards.flat() ?? [];
  const hasElection = spans.some(({ state, fromUs }) => state === "leader" && fromUs <= player.nowUs.value);
  // A recorded run of a real bench has no messages to explain an election with.
  const canExplain = hasElection && (player.branch.value?.film.messages.length ?? 0) > 0;
  const explainElection = (): void => void withExtras(player, ({ explainLast }) => explainLast(player, true));
  return (
    <p class="timeline-note" style={{ top: `${clients.y - clients.height / 2}px` }}>
      {player.explained.value !== null ? (
        <NoteButton label="show everything again" keyName="Esc" onPress={() => player.endExplanation()} />
      ) : (
        <>
          {canExplain && <NoteButton label="explain the last election" keyName="Shift+E" onPress={explainElection} />}
          {!player.hasExplained && `${canExplain ? ", or " : ""}click a message or a bar to see what led to it`}
        </>
      )}
    </p>
  );
}

type NoteButtonProps = { readonly label: string; readonly keyName: string; readonly onPress: () => void };

function NoteButton({ label, keyName, onPress }: NoteButtonProps) {
  return (
    // Stop propagation, or the timeline would handle this click.
    <button
      type="button"
      class="quiet"
      title={`Key ${keyName}`}
      onPointerDown={(event) => event.stopPropagation()}
      onClick={(event) => {
        event.stopPropagation();
        onPress();
      }}
    >
      {label}
    </button>
  );
}
