/** Chooses the panels of any run: as much as it records, and as fits. */

import type { Cell, Machine } from "../../cluster-view/model.ts";
import type { Film } from "../../film/film.ts";
import { boardLogAt } from "../log-view/state.ts";
import { clientPanel, clientsPanel } from "./client-panel.ts";
import { type PanelPart, raftPanel } from "./raft-panel.ts";

export type PanelChoice = {
  /** Default: all that the run records, as far as it fits. */
  readonly parts?: readonly PanelPart[] | undefined;
  readonly isNarrow: boolean;
  /** Whether the user's client has a panel even before its first request. */
  readonly hasUser: boolean;
};

/** How many boards fit with all parts, and with their terms. */
const boardsMax = { whole: 7, terms: 10 } as const;
/** More clients share one panel. */
const clientsMax = 3;
const lengthsMax = { value: 9, command: 24, narrowCommand: 11 } as const;

export function runPanels(film: Film, nowUs: number, { parts, isNarrow, hasUser }: PanelChoice): readonly Machine[] {
  const { clients } = film.operations;
  const others = clients.filter((name) => name !== "you");
  const shown = fittingParts(film, parts).filter((part) => isRecorded(film, part));
  const boards = film.bench.boards.map(({ name }): Machine => {
    const panel = raftPanel(film, name, nowUs, shown);
    return {
      ...panel,
      ...(panel.log && { log: panel.log.map((cell) => shortened(cell, isNarrow)) }),
      ...(panel.value && others.length > 0 && { value: typedValue(film, name, nowUs) }),
    };
  });
  const isShared = others.length > (isNarrow ? 0 : clientsMax);
  const named = [...(hasUser || clients.includes("you") ? ["you"] : []), ...(isShared ? [] : others)];
  return [
    ...boards,
    ...named.map((name) => clientPanel(film, name, nowUs)),
    ...(isShared ? [clientsPanel(film, others, nowUs)] : []),
  ];
}

function fittingParts({ bench: { boards }, operations }: Film, wanted: PanelChoice["parts"]): readonly PanelPart[] {
  if (boards.length > boardsMax.terms) return ["roles"];
  if (wanted !== undefined) return wanted;
  const ofElections = ["roles", "terms", "timers", "votes"] as const;
  if (boards.length > boardsMax.whole) return ofElections;
  // Under a workload, the count of copies would only flicker.
  const isQuiet = operations.clients.join() === "you";
  return [...ofElections, "log", "values", ...(isQuiet ? (["copies"] as const) : [])];
}

/** Learners' nodes and real servers may report neither terms nor logs. */
function isRecorded({ summary, logs, values }: Film, part: PanelPart): boolean {
  if (summary.messageTexts === undefined || part === "roles") return true;
  if (part === "log" || part === "values") return (part === "log" ? logs : values).some(({ length }) => length > 0);
  return summary.boards.some((spans) => spans.some(({ term }) => term > 0));
}

/** People type short values, and workloads use long ones, which the view of logs has room for. */
function typedValue(film: Film, board: string, nowUs: number): string {
  const values = [...boardLogAt(film, board, nowUs, 0).values].map((pair) => pair.join(" = "));
  return values.find(({ length }) => length <= lengthsMax.value) ?? "";
}

/** A long command keeps its first word, usually its key. */
function shortened(cell: Cell, isNarrow: boolean): Cell {
  const lengthMax = isNarrow ? lengthsMax.narrowCommand : lengthsMax.command;
  return { ...cell, text: [cell.text, ...cell.text.split(" ", 1)].find(({ length }) => length <= lengthMax) ?? "" };
}
