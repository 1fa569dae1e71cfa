/** Picks one message, and drops or delays it. The picked message is the one that the page explains. */

import { messageDelayUs } from "../../../experiment/acts.ts";
import { type FilmMessage, messageAt, messagesBefore } from "../../film/film-message.ts";
import { withExtras } from "../extras.ts";
import type { Player } from "../player.ts";

/** How much of what follows the act is shown at once: enough for a late message to arrive. */
const shownAfterUs = 1.5 * messageDelayUs;

function pickedMessage({ explained }: Player): FilmMessage | null {
  const event = explained.value?.chain.event;
  return event?.kind === "message" ? event.message : null;
}

/** Picks the message before or after the picked one. Without one, starts at the user's latest visible act, or else now. */
export function pickMessage(player: Player, direction: -1 | 1): void {
  void withExtras(player, ({ explain }) => {
    const branch = player.branch.value;
    if (branch === null) return;
    const { film, run } = branch;
    const { nowUs, spanUs } = player.period;
    const actUs = run.acts.findLast(({ atUs }) => atUs <= nowUs && atUs > nowUs - spanUs)?.atUs;
    const first = film.messages.countBefore((actUs ?? nowUs) + 1);
    const from = pickedMessage(player)?.row ?? (direction === 1 ? first - 1 : first);
    for (let row = from + direction; row >= 0 && row < film.messages.length; row += direction) {
      const message = messageAt(film, row);
      if (message.fate !== "arrived") continue;
      player.explain(explain(branch, { kind: "message", atUs: message.sentUs, message }));
      return;
    }
    player.ui.hint.value = `There is no ${direction === 1 ? "later" : "earlier"} message between boards.`;
  });
}

/** Why no message can be dropped or delayed now; `null` if one can. */
export function holdRefusal(player: Player): string | null {
  if (player.live !== null) return player.live.refusalOf("drop", "");
  const message = pickedMessage(player);
  if (message === null) return "Pick a message first: click one in the timeline, or press “Pick a message”.";
  return message.fate === "arrived" ? null : "This message is lost already. Pick another.";
}

/** Starts a branch just before the picked message arrives. */
export function holdShownMessage(player: Player, name: "drop" | "delay"): void {
  const message = pickedMessage(player);
  const film = player.branch.value?.film;
  if (message === null || film === undefined) return;
  const { row, from, to, endUs } = message;
  const ahead = [...messagesBefore(film, endUs, 0)].filter(
    (other) => other.row < row && other.from === from && other.to === to && other.fate === "arrived",
  );
  const boards = [from, to].map((place) => film.bench.boards[place]?.name);
  const target = [...boards, ...(ahead.length === 0 ? [] : [ahead.length])].join(".");
  player.branchOff(name, target, { atUs: endUs - 1, shownUs: endUs + shownAfterUs });
}
