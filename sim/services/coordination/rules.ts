/** The rules of the coordination service that a mutant can replace. */

import { gatewayRules } from "../../../device/gateway/zookeeper/index.ts";
import { Tree, type TreeRules, treeRules } from "../../../device/machine/tree/index.ts";
import { type Laws, withMachine } from "../../laws.ts";
import { resourceRules } from "./locks.ts";

/** The correct rules of the boards' gateways, and of the resources that a lock protects. */
export const coordinationRules = { gatewayRules, resourceRules };

/** A set of these rules. */
export type CoordinationRules = typeof coordinationRules;

/** The correct rules, except for those of the tree, which `create` returns at each start of a board. */
export function withTreeRules(create: (monotonicUs: () => number) => TreeRules): Laws {
  return withMachine((monotonicUs, review = (broken) => broken) => {
    const rules = review(create(monotonicUs), treeRules);
    return () => new Tree(rules);
  });
}
