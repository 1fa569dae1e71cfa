/**
 * Tries every lie of one node in a small case.
 *
 * The liar can send each honest node any combination of messages, or none. All honest nodes run the same program, so two
 * lies are the same if they differ only in which of them gets what. Only the node that has a client differs from the
 * others. Lies with few messages come first.
 */

import { link } from "../../device/algorithms/broadcast/link.ts";
import type { Json } from "../../device/json.ts";
import type { Body, Program } from "../../device/node/index.ts";
import { hostOf, type StartNode } from "./node-host.ts";
import { NodeWorld, type Witness } from "./nodes.ts";

/** A few nodes, one of which lies. */
export type LyingCase = {
  readonly ids: readonly string[];
  readonly liar: string;
  /** For each message that the liar can send to a node: its possible contents, except none. */
  readonly messages: readonly (readonly Json[])[];
  /** A client's request to an honest node. */
  readonly request?: { readonly node: string; readonly body: Body };
};

/** By honest node: the messages that the liar sends it. */
export type Lie = ReadonlyMap<string, readonly Json[]>;

/** By honest node: its answer to `read`, at the end. */
export type HonestViews = ReadonlyMap<string, Body>;

/** The result of a search. */
export type LieSearch<Problem = string> = {
  /** The number of lies that were tried. */
  readonly lies: number;
  readonly failure: { readonly lie: Lie; readonly problem: Problem } | null;
};

/** Looks for the smallest lie after which `judge` finds something wrong. `program` is that of the honest nodes. */
export function findLie<Problem>(
  program: Program,
  lying: LyingCase,
  judge: (views: HonestViews) => Problem | null,
): LieSearch<Problem> {
  const withClient = lying.request === undefined ? [] : [lying.request.node];
  const others = lying.ids.filter((id) => id !== lying.liar && !withClient.includes(id));
  const honest = [...withClient, ...others];
  const combinations = combinationsOf(lying.messages);
  const toOthers = selections(combinations, others.length);
  const lies = selections(combinations, withClient.length)
    .flatMap((toFirst) => toOthers.map((rest) => [...toFirst, ...rest]))
    .sort((one, other) => one.flat().length - other.flat().length);
  for (const [place, sent] of lies.entries()) {
    const lie = new Map(honest.map((id, index) => [id, sent[index] ?? []]));
    const problem = judge(viewsAfter(program, lying, lie));
    if (problem !== null) return { lies: place + 1, failure: { lie, problem } };
  }
  return { lies: lies.length, failure: null };
}

/** Runs the case with this lie. Returns what the honest nodes show in the end. */
export function viewsAfter(
  program: Program,
  { ids, liar, request }: LyingCase,
  lie: Lie,
  witness?: Witness,
): HonestViews {
  const world = new NodeWorld({
    ids,
    witness,
    seed: 1,
    start: hostsWithLiar(program, liar, lie),
  });
  if (request !== undefined) world.carry({ src: "c1", dest: request.node, body: request.body });
  world.runUntilQuiet();
  return new Map([...lie.keys()].map((id) => [id, world.peek(id, { type: "read" }) ?? {}]));
}

/** Runs `program` on the honest nodes. The liar sends its whole lie when it starts, and one more message for each request `lie`. */
export function hostsWithLiar(program: Program, liar: string, lie: Lie): StartNode {
  const liarProgram: Program = (node) => {
    const { send, handlers } = link<Json>(node, () => undefined);
    for (const [id, messages] of lie) for (const message of messages) send(id, message);
    return { ...handlers, lie: ({ to, message }) => send(to, message), read: () => ({}) };
  };
  return (start) => hostOf(start.id === liar ? liarProgram : program)(start);
}

/** All ways to take one or none from each list. */
function combinationsOf(lists: readonly (readonly Json[])[]): readonly (readonly Json[])[] {
  return lists.reduce<readonly (readonly Json[])[]>(
    (shorter, list) => shorter.flatMap((taken) => [taken, ...list.map((item) => [...taken, item])]),
    [[]],
  );
}

/** All ways to take `count` items, with repetitions and in the order of the list. */
function selections<Item>(items: readonly Item[], count: number): Item[][] {
  if (count === 0) return [[]];
  return items.flatMap((item, place) => selections(items.slice(place), count - 1).map((rest) => [item, ...rest]));
}
