/** Reachability over the cables of a bench, with some cables cut and some nodes down. */

import type { Bench, NodeName } from "./model.ts";
import { controllerNode } from "./model.ts";

/** The cut cables and the nodes that are down. */
export type Damage = {
  /** The names of the cables that are cut. */
  readonly cutCables: ReadonlySet<string>;
  /** The names of boards, switches and brokers that are down. A broker is also down with the board on which it runs. */
  readonly downNodes: ReadonlySet<NodeName>;
};

/** The reachability with one `Damage`. Unknown names reach nothing. */
export type Reachability = {
  /** Whether two nodes (boards, brokers, switches, the controller) can exchange frames. */
  reaches(from: NodeName, to: NodeName): boolean;
  /**
   * Whether board `receiver` receives messages of board `sender`: both must reach the broker of the receiver's inbox.
   */
  receives(receiver: NodeName, sender: NodeName): boolean;
  /** The other boards that receive messages of `sender`, in the order of the bench. */
  receiversOf(sender: NodeName): readonly NodeName[];
};

/** Searches the cables at the first query about a node; later ones cost a few lookups. By default nothing is damaged. */
export function reachability(bench: Bench, damage: Partial<Damage> = {}): Reachability {
  const { cutCables = new Set(), downNodes = new Set() } = damage;
  const switches = new Set(bench.switches.map(({ name }) => name));
  const machines = [...bench.boards.map(({ name }) => name), ...bench.brokers.map(({ node }) => node), controllerNode];
  const working = [...switches, ...machines].filter((node) => !downNodes.has(node));
  const neighbours = new Map(working.map((node) => [node, new Set<NodeName>()]));
  const connect = (one: NodeName, other: NodeName): void => {
    if (!neighbours.has(one) || !neighbours.has(other)) return;
    neighbours.get(one)?.add(other);
    neighbours.get(other)?.add(one);
  };
  for (const { name, ends } of bench.cables) if (!cutCables.has(name)) connect(ends[0].node, ends[1].node);
  for (const plug of bench.controller.switches) connect(controllerNode, plug);

  const searched = new Map<NodeName, ReadonlySet<NodeName>>();

  /** Only switches forward frames. */
  function reachedFrom(from: NodeName): ReadonlySet<NodeName> {
    const known = searched.get(from);
    if (known !== undefined) return known;
    const found = new Set(neighbours.has(from) ? [from] : []);
    for (const node of found) {
      if (node === from || switches.has(node)) for (const next of neighbours.get(node) ?? []) found.add(next);
    }
    searched.set(from, found);
    return found;
  }

  const brokerNodes = new Map(bench.brokers.map(({ name, node }) => [name, node]));
  const inboxes = new Map(bench.boards.map(({ name, inbox }) => [name, inbox]));

  function reaches(from: NodeName, to: NodeName): boolean {
    if (downNodes.has(from) || downNodes.has(to)) return false;
    return reachedFrom(brokerNodes.get(from) ?? from).has(brokerNodes.get(to) ?? to);
  }

  function receives(receiver: NodeName, sender: NodeName): boolean {
    const inbox = inboxes.get(receiver);
    return inbox !== undefined && inboxes.has(sender) && reaches(sender, inbox) && reaches(inbox, receiver);
  }

  return {
    reaches,
    receives,
    receiversOf: (sender) =>
      bench.boards.map((board) => board.name).filter((board) => board !== sender && receives(board, sender)),
  };
}

/** The names of the cables between switches. */
export function trunksOf({ cables, switches }: Bench): readonly string[] {
  const isSwitch = ({ node }: { readonly node: string }): boolean => switches.some(({ name }) => name === node);
  return cables.filter(({ ends }) => ends.every(isSwitch)).map(({ name }) => name);
}
