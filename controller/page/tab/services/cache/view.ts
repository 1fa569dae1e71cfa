/** The cache in the cluster view: each board's counter, and the counts that it has answered. */

import type { CacheEvent } from "../../../../../sim/services/cache/events.ts";
import type { Cell, Line } from "../../../cluster-view/model.ts";
import type { Film } from "../../../film/film.ts";
import { boardAt } from "../../bench/board-state.ts";
import { cutOffWords } from "../../bench/raft-panel.ts";
import { entriesAt } from "../../log-view/state.ts";
import { type LoggedEntry, logAt } from "../../logs.ts";
import { clientPanels, resultOf, toneOfClient } from "../answers.ts";
import { copyFlights, exchangeFlights } from "../flights.ts";
import { boardPanel, type ServiceView } from "../service-view.ts";
import { cacheAt, type Increment } from "./state.ts";

const cellsMax = 6;
/** How far from the end of a log its last copy is looked for. */
const entriesMax = 40;

export const cacheView: ServiceView<CacheEvent> = {
  name: "cache",
  legend: "The boxes are the counts that a board has answered.",
  isShown: () => true,
  panels({ film, events }, nowUs) {
    const { leader, increments } = cacheAt(film, events, nowUs);
    const boards = film.bench.boards.map(({ name }, place) => {
      const own = increments.filter(({ board }) => board === name).slice(-cellsMax);
      const { isCutOff, hasServiceRole, words, state } = boardAt(film, place, nowUs);
      const replica: Line = isCutOff
        ? { text: hasServiceRole ? words : cutOffWords(film, name, nowUs), look: "wrong" }
        : { text: "cache replica" };
      // A board's memory is not recorded. It has its last copy, or what it has answered since.
      const [copy, last] = [copyAt(film, place, nowUs), own.at(-1)];
      const isAhead = last && (copy > 0 ? copyAt(film, place, last.toUs) === copy : isCutOff || name === leader);
      const count = isAhead ? Math.max(copy, last.result) : copy;
      return {
        ...boardPanel(film, name, nowUs, name === leader ? { text: "cache leader", look: "strong" } : replica),
        value: count === 0 || state === "down" ? "" : `count: ${count}`,
        log: own.map(cellOf),
      };
    });
    return [...boards, ...clientPanels(film, nowUs, { op: "add" }, (result) => `got ${result}`, true)];
  },
  flights(source, fromUs, toUs) {
    const adds = source.film.operations.between(fromUs, toUs).filter(({ op }) => op === "add");
    const exchanges = adds.flatMap((add) => {
      const answer = { name: add.outcome === "ok" ? `answer ${resultOf(add)}` : "error", detail: "" };
      return exchangeFlights(source, add, { request: { name: "add 1", detail: "" }, answer });
    });
    const copies = copyFlights(source.film, fromUs, toUs, (entry, { from, sentUs }) =>
      countIn(entry) === copyAt(source.film, from, sentUs) ? countIn(entry) : undefined,
    );
    return [...exchanges, ...copies];
  },
};

function cellOf({ result: index, client, fate }: Increment): Cell {
  if (fate === "lost") return { index, text: "", state: fate };
  const cell = { index, tone: toneOfClient(client) };
  return fate === "alone" ? { ...cell, text: "no copy", state: "open" } : { ...cell, text: client, state: "final" };
}

function countIn({ command }: LoggedEntry): number | undefined {
  const [, count] = /visits = (\d+)/.exec(command ?? "") ?? [];
  return count === undefined ? undefined : Number(count);
}

/** The greatest count in a board's log, or 0 if none is recorded. A former leader's late copy is logged too, but has no effect. */
function copyAt(film: Film, board: number, atUs: number): number {
  const { last } = logAt(film, board, atUs, 0);
  const entries = entriesAt(film, film.bench.boards[board]?.name ?? "", atUs, last - entriesMax, last);
  return Math.max(0, ...entries.flatMap((entry) => countIn(entry) ?? []));
}
