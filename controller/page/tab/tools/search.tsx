/** Searches the messages of a run. */

import { useState } from "preact/hooks";
import { messageAt } from "../../film/film-message.ts";
import { explain } from "../cause/explanation.ts";
import { sending } from "../cause/film-event.ts";
import { Dialog } from "../frame/dialog.tsx";
import type { RunProps } from "../props.ts";
import { formatMoment } from "../time.ts";
import { findMessages } from "./find.ts";

export function Search({ player, branch }: RunProps) {
  const [text, setText] = useState(branch.film.summary.messageTexts === undefined ? "vote" : "");
  const isOpen = player.ui.shownDialog.value === "search";
  const found = isOpen ? findMessages(branch.film, text, player.nowUs.value) : [];
  return (
    <Dialog player={player} name="search" title="Find messages">
      <input
        class="search"
        aria-label="What to find"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      {typeof found === "string" && <p role="status">{found}</p>}
      {found.length === 0 && <p role="status">No such message from here on.</p>}
      <ul class="rules">
        {typeof found !== "string" &&
          found.map((message, at) => (
            <li key={at}>
              <button
                type="button"
                onClick={() => {
                  player.ui.dialog(null);
                  player.explain(explain(branch, sending(messageAt(branch.film, message.row))));
                }}
              >
                <time>{formatMoment(message.atUs, 0)}</time> {message.text}
              </button>
            </li>
          ))}
      </ul>
    </Dialog>
  );
}
