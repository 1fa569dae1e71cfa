/** The first screen's sentence, for a visitor who knows no word of Raft. Each cable has the name of its board. */

import { type Film, outagesAt } from "../../film/film.ts";
import { messagesBefore } from "../../film/film-message.ts";
import { spanAt } from "../bench/board-state.ts";
import { logAt } from "../logs.ts";
import { leaderAt } from "../sandbox/split.ts";

/** `asked` is the cable that the sentence invites to click. `isDull`: there is nothing to see or do, so time may hurry. */
type Narration = { readonly sentence: string; readonly asked?: string; readonly isDull?: true };

/** Describes what the visitor did last, and what has followed from it so far. */
export function narrate(film: Film, nowUs: number): Narration {
  const cuts = outagesAt(film, nowUs);
  const connected = film.bench.boards
    .filter(({ name }) => cuts.every((cut) => cut.name !== name))
    .map(({ name }) => ({ name, ...spanAt(film.spansOf(name), nowUs) }))
    .sort((one, other) => other.term - one.term);
  if (connected.length < 3) {
    return {
      sentence: `You unplugged ${cuts.length} of 5. A write needs three computers, so all must wait. Plug a cable back in.`,
    };
  }
  const cut = cuts.at(-1);
  const wasLeader = cut !== undefined && leaderAt(film, cut.fromUs)?.name === cut.name;
  const leader = connected.find(({ state, term }) => state === "leader" && term === connected[0]?.term);
  if (leader === undefined) {
    const candidate = connected.find(({ state }) => state === "candidate");
    if (candidate) return { sentence: `${candidate.name} has waited long enough, and asks the others to elect it.` };
    if (wasLeader)
      return { sentence: "You unplugged the leader. The others wait for its “heartbeat” message, but none arrives…" };
    return { sentence: "The connected computers have no leader. They wait a moment, and will then elect one…" };
  }
  const { name, term } = leader;
  const late = connected.find((board) => isReturning(film, board.name, nowUs));
  if (late) {
    return {
      sentence: `You plugged ${late.name} back in. It needs a moment to reconnect, and then catches up…`,
      isDull: true,
    };
  }
  if (wasLeader) {
    return {
      sentence: `You unplugged the leader. The others elected ${name}, and no confirmed write was lost.`,
      asked: cut.name,
    };
  }
  if (cut !== undefined) {
    return {
      sentence: `You unplugged ${cut.name}, but ${connected.length} of 5 are enough to carry on. Now unplug the leader, ${name}.`,
      asked: name,
    };
  }
  if (term > 1)
    return {
      sentence: `All five agree that ${name} leads. This algorithm is called Raft, and in the course you build it.`,
    };
  return {
    sentence: `Five computers keep copies of your data, led by ${name}. Click its cable to unplug it.`,
    asked: name,
  };
}

/** Whether a board was plugged in again, and has not yet received a message, or the entries that it has missed. */
function isReturning(film: Film, name: string, nowUs: number): boolean {
  const healedUs = film.summary.outages.findLast((cut) => cut.name === name && cut.fromUs <= nowUs)?.toUs;
  if (healedUs == null) return false;
  const board = film.placeOf(name);
  const { committed } = logAt(film, board, nowUs, 0);
  if (film.logs.some((_, other) => logAt(film, other, healedUs, 0).committed > committed)) return true;
  for (const { to, fate } of messagesBefore(film, nowUs, nowUs - healedUs)) {
    if (to === board && fate === "arrived") return false;
  }
  return true;
}
