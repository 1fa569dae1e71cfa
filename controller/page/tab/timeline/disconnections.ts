/** Finds the times during which neighbouring rows could not exchange messages. */

import { reachability } from "../../../../hardware/graph.ts";
import type { Bench, NodeName } from "../../../../hardware/model.ts";
import type { FilmOutage } from "../../film/film.ts";

/** A period in which no message passed between two neighbouring boards. */
export type Disconnection = {
  /** The index of the board above the disconnection, in row order. */
  readonly after: number;
  readonly fromUs: number;
  /** `null` while it lasts. */
  readonly toUs: number | null;
  /** What caused it: `cable pi-3 is cut`. */
  readonly cause: string;
};

/** @param boards The names of the boards in the order of their rows. */
export function disconnectionsOf(
  bench: Bench,
  boards: readonly NodeName[],
  outages: readonly FilmOutage[],
): readonly Disconnection[] {
  const moments = [...new Set(outages.flatMap(({ fromUs, toUs }) => [fromUs, toUs ?? fromUs]))].sort((a, b) => a - b);
  const open = new Map<number, Disconnection>();
  const closed: Disconnection[] = [];
  for (const atUs of moments) {
    const present = outages.filter(({ fromUs, toUs }) => fromUs <= atUs && (toUs === null || toUs > atUs));
    const names = (kind: FilmOutage["kind"]) => present.filter((each) => each.kind === kind).map(({ name }) => name);
    const { receives } = reachability(bench, { cutCables: new Set(names("cable")), downNodes: new Set(names("node")) });
    for (let after = 0; after + 1 < boards.length; after += 1) {
      const [above = "", below = ""] = boards.slice(after, after + 2);
      const disconnection = open.get(after);
      const isWithheld = names("messages").some((pair) => pair === `${above}>${below}` || pair === `${below}>${above}`);
      const isParted = isWithheld || !receives(above, below) || !receives(below, above);
      if (isParted && disconnection === undefined) {
        const cause = causeOf(present.filter((each) => each.fromUs === atUs));
        open.set(after, { after, fromUs: atUs, toUs: null, cause });
      } else if (!isParted && disconnection !== undefined) {
        closed.push({ ...disconnection, toUs: atUs });
        open.delete(after);
      }
    }
  }
  return [...closed, ...open.values()];
}

function causeOf(outages: readonly FilmOutage[]): string {
  const [first] = outages;
  if (first === undefined) return "";
  if (first.kind === "messages") return "the network is split";
  if (outages.length > 1) {
    const areCables = outages.every(({ kind }) => kind === "cable");
    return areCables ? `${outages.length} cables are cut` : `${outages.length} parts of the network are down`;
  }
  return first.kind === "cable" ? `cable ${first.name} is cut` : `${first.name} is down`;
}

/** A message's rows, by their indexes, and the period of its flight. */
type Way = Readonly<Record<"from" | "to" | "sentUs" | "endUs", number>>;

/** The disconnections that are open during a message's flight, from its sender to its receiver. */
export function disconnectionsOnWay(
  disconnections: readonly Disconnection[],
  { from, to, sentUs, endUs }: Way,
): readonly Disconnection[] {
  return disconnections
    .filter(({ after }) => after >= Math.min(from, to) && after < Math.max(from, to))
    .filter(({ fromUs, toUs }) => fromUs <= endUs && (toUs === null || toUs > sentUs))
    .sort((one, other) => (one.after - other.after) * (to - from));
}
