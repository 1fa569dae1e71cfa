/** Plans the split of a bench into two sides, and finds the sides that exist at a moment. */

import { reachability } from "../../../../hardware/graph.ts";
import type { Bench, NodeName } from "../../../../hardware/model.ts";
import { cablesToSplit } from "../../../../hardware/split.ts";
import { splitsByBrokers } from "../../../experiment/acts.ts";
import { type Film, outagesAt } from "../../film/film.ts";
import { spanAt } from "../bench/board-state.ts";
import { connectedGroups, groupsOf } from "./preview.ts";

/** With this seed, pi-1 is the first leader of `boards-5` without other clients, so one line separates the two sides. */
export const sandboxSeed = 4;

/** The board that leads the latest term. */
export function leaderAt(film: Film, atUs: number): { readonly name: NodeName; readonly term: number } | null {
  const leaders = film.bench.boards.flatMap(({ name }) => {
    const { state, term } = spanAt(film.spansOf(name), atUs);
    return state === "leader" ? [{ name, term }] : [];
  });
  return leaders.toSorted((one, other) => other.term - one.term)[0] ?? null;
}

/** The boards of the smaller side, and the cables to cut; none if brokers separate the sides. */
export type SplitPlan = { readonly side: readonly NodeName[]; readonly cables: readonly string[] };

/** A split with the leader and its neighbours on the smaller side; `null` if no such side would stay connected. */
export function planSplit(bench: Bench, leader: NodeName, mayUseBrokers: boolean): SplitPlan | null {
  const boards = bench.boards.map(({ name }) => name);
  const size = Math.floor(boards.length / 2);
  const starts = [0, boards.length - size, ...boards.keys()];
  const sides = starts.map((start) => boards.slice(start, start + size));
  for (const side of sides.filter((each) => each.length === size && each.includes(leader))) {
    if (mayUseBrokers && splitsByBrokers(bench)) return { side, cables: [] };
    const cables = cablesToSplit(bench, [side, boards.filter((name) => !side.includes(name))]);
    if (groupsOf(bench, new Set(cables)).length === 2) return { side, cables };
  }
  return null;
}

/** The groups of boards that can exchange messages at a moment. */
export function sidesAt({ bench, summary }: Film, atUs: number): readonly (readonly NodeName[])[] {
  const present = outagesAt({ summary }, atUs);
  if (present.length === 0) return [bench.boards.map(({ name }) => name)];
  const names = (kind: string) => new Set(present.filter((each) => each.kind === kind).map(({ name }) => name));
  const { receives } = reachability(bench, { cutCables: names("cable"), downNodes: names("node") });
  const withheld = names("messages");
  return connectedGroups(bench, (to, from) => receives(to, from) && !withheld.has(`${from}>${to}`));
}

/** Whether each of a learner's nodes has a cable to every other. So many would cover each other, so a switch stands for them. */
export function isMesh({ bench: { boards, switches, cables }, summary }: Film): boolean {
  return (
    summary.messageTexts !== undefined &&
    switches.length === 0 &&
    2 * cables.length === boards.length * (boards.length - 1)
  );
}

/** The directions in which brokers or the cuts in a mesh withhold messages at a moment, such as `pi-1>pi-2`. */
export function withheldAt(film: Film, atUs: number): readonly string[] {
  const mesh = new Map(isMesh(film) ? film.bench.cables.map(({ name, ends }) => [name, ends]) : []);
  return outagesAt(film, atUs).flatMap(({ kind, name, loses }) => {
    const nodes = mesh.get(name)?.map(({ node }) => node);
    if (nodes === undefined) return kind === "messages" ? [name] : [];
    const [forth, back] = [nodes.join(">"), nodes.toReversed().join(">")];
    return { both: [forth, back], fromFirstEnd: [forth], fromSecondEnd: [back] }[loses];
  });
}

/** The sides that are kept apart on one switch. None unless exactly the messages between sides are withheld. */
export function withheldSidesAt(film: Film, atUs: number): readonly (readonly NodeName[])[] {
  const withheld = new Set(withheldAt(film, atUs));
  if (withheld.size === 0 || film.bench.switches.length > 1) return [];
  const boards = film.bench.boards.map(({ name }) => name);
  const reached = boards.map((from) => boards.filter((to) => !withheld.has(`${from}>${to}`)));
  const sides = [...new Map(reached.map((side) => [side.join(), side])).values()];
  return sides.flat().length === boards.length ? sides : [];
}
