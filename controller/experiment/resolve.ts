/** Resolves targets to boards, cables and other things on the bench, at the moment when a fault begins. */

import { type Random, shuffled } from "../../device/random.ts";
import type { Bench } from "../../hardware/bench.ts";
import type { ClusterView } from "../base/bench.ts";
import type { Target } from "./model.ts";

/** The context in which a target is resolved. */
export type Surroundings = {
  readonly bench: Bench;
  readonly view: ClusterView;
  readonly random: Random;
  /** How many times the fault has occurred before. */
  readonly times: number;
};

/** The boards that a target matches now, in the order of the bench; empty if there are none. */
export function resolveBoards(target: Target, { bench, view, random, times }: Surroundings): readonly string[] {
  const all = bench.boards.map((board) => board.name);
  const inOrder = (names: readonly string[]) => all.filter((name) => names.includes(name));
  const voters = inOrder(view.voters);
  switch (target.kind) {
    case "leader":
      return view.leader === null ? [] : inOrder([view.leader]);
    case "follower": {
      const followers = inOrder(followersIn(view));
      return followers.length === 0 ? [] : [random.pick(followers)];
    }
    case "minority":
      return inOrder(shuffled(voters, random, Math.ceil(voters.length / 2) - 1));
    case "majority":
      return inOrder(shuffled(voters, random, Math.floor(voters.length / 2) + 1));
    case "all":
      return all;
    case "next":
      return inOrder([all[times % all.length] ?? ""]);
    case "named":
      return inOrder(target.names);
    default:
      return inOrder([view.boardOf?.(target.kind) ?? ""]);
  }
}

/** The running voters that do not lead. */
export function followersIn({ voters, leader, boards }: ClusterView): readonly string[] {
  return voters.filter((name) => name !== leader && boards.includes(name));
}

/**
 * The cables that a target matches now. A name can be that of a cable; any other name or board selects all cables
 * that end there.
 */
export function resolveCables(target: Target, surroundings: Surroundings): readonly string[] {
  const { cables } = surroundings.bench;
  const names = target.kind === "named" ? target.names : resolveBoards(target, surroundings);
  const nodes = names.filter((name) => !cables.some((cable) => cable.name === name));
  const matching = cables.filter(
    ({ name, ends }) => names.includes(name) || ends.some(({ node }) => nodes.includes(node)),
  );
  return matching.map(({ name }) => name);
}

/** The brokers or switches among `things` that a target matches: all, or those named. */
export function resolveThings(target: Target, things: readonly { readonly name: string }[]): readonly string[] {
  const names = things.map((thing) => thing.name);
  return target.kind === "named" ? names.filter((name) => target.names.includes(name)) : names;
}
