/** All that `status` and `doctor` report about single boards, beyond their roles. */

import { closingTexts } from "../../../device/gateway/closing.ts";
import { printable } from "../../../device/printable.ts";
import { type Obstacle, obstaclesOf } from "../../../device/replica/data-directory/obstacles.ts";
import { benchCommand, clientCommand } from "../../base/advice.ts";
import { listed } from "../../base/words.ts";
import { type BoardRow, namesWithOtherKeys } from "./board-table.ts";
import { type DataProblem, dataProblems, onlineStatuses } from "./misplaced-data.ts";

/** Why a board does not take part, has lost records or has closed a connection, and the cure. */
export type Problem = Omit<Obstacle, "kind"> & {
  readonly kind:
    | Obstacle["kind"]
    | DataProblem["kind"]
    | "stopped"
    | "unseen"
    | "closed"
    | "draining"
    | "damagedRecords";
};

/** The cure for a running board that no broker reports. */
export const refusedByBroker =
  "If it runs and is new, add it to the boards of each broker with keys, and restart those.";

/** Finds the problems. `spell` adds the options by which a client's command reaches this cluster. */
export function problemsOf(
  rows: readonly Pick<BoardRow, "board" | "presence" | "status" | "failure" | "hasOtherKeys">[],
  spell = clientCommand,
): readonly Problem[] {
  const statuses = onlineStatuses(rows);
  const otherKeys = namesWithOtherKeys(rows);
  const spellAny = (...words: readonly string[]): string => (words[0] === "members" ? spell : benchCommand)(...words);
  const obstacles = obstaclesOf(statuses, spellAny, otherKeys);
  // What the brokers have retained about a board with other keys is outdated.
  const withOurKeys = rows.filter(({ hasOtherKeys }) => !hasOtherKeys);
  // A release that is too old may not show which cluster its data belongs to.
  const current = rows.filter((row) => !obstacles.some(({ board, kind }) => board === row.board && kind === "tooOld"));
  const closings = [...statuses].flatMap(([board, { closed }]): Problem[] => {
    if (closed === undefined) return [];
    const [reason, cure] = new Map(Object.entries(closingTexts)).get(closed.cause) ?? [closed.cause, "See its log."];
    const what = `its ${closed.protocol} port has closed a connection within the last minute. ${reason}`;
    return [{ board, kind: "closed", what, cure }];
  });
  const damaged = [...statuses].flatMap(([board, { damagedPartitions }]): Problem[] => {
    if (damagedPartitions === undefined) return [];
    const what = `it has lost records of ${listed(damagedPartitions)} to damage on its disk`;
    const cure = `Check its card or disk, and start any board that is down: it may have a copy. "${spell("backup", "FILE")}" saves all intact records, and names those that no board has.`;
    return [{ board, kind: "damagedRecords", what, cure }];
  });
  const unseen = withOurKeys.flatMap(({ board, presence }): Problem[] => {
    if (presence !== "unknown" || [...statuses.values()].some(({ pinned }) => pinned?.includes(board))) return [];
    return [{ board, kind: "unseen", what: "no broker has reported it", cure: `Start it. ${refusedByBroker}` }];
  });
  const stopped = withOurKeys.flatMap(({ board, presence, failure }): Problem[] => {
    if (presence === "online" || failure === undefined) return [];
    return [{ board, kind: "stopped", what: "it has stopped itself", cure: printable(failure) }];
  });
  return [...stopped, ...dataProblems(current), ...obstacles, ...unseen, ...damaged, ...closings];
}

/** The problem of a board whose removal is under way, or was interrupted. */
export function drainProblem(board: string): Problem {
  const cure = `Start it if it is down. Then complete the removal with "${clientCommand("members", "remove", board)}", or cancel it with "${clientCommand("members", "add", board)}".`;
  return { board, kind: "draining", what: "its removal has begun, but is not complete", cure };
}
