/** The neighbours that the workload `broadcast` suggests to each node. */

/** For each node, its neighbours. */
export type Neighbours = { readonly [node: string]: readonly string[] };

const topologies = {
  grid: (nodes) => {
    const side = Math.ceil(Math.sqrt(nodes.length));
    return neighbours(nodes, (one, other) => {
      const [low, high] = [Math.min(one, other), Math.max(one, other)];
      return high - low === side || (high - low === 1 && high % side !== 0);
    });
  },
  line: (nodes) => neighbours(nodes, (one, other) => Math.abs(one - other) === 1),
  total: (nodes) => neighbours(nodes, (one, other) => one !== other),
  tree: (nodes) => tree(nodes, 2),
  tree2: (nodes) => tree(nodes, 2),
  tree3: (nodes) => tree(nodes, 3),
  tree4: (nodes) => tree(nodes, 4),
} as const satisfies { readonly [name: string]: (nodes: readonly string[]) => Neighbours };

/** The name of a topology. */
export type TopologyName = keyof typeof topologies;

/** All names, for messages. */
export const topologyNames = Object.keys(topologies) as readonly TopologyName[];

/** The neighbours of each node in the named topology. */
export function neighboursOf(name: TopologyName, nodes: readonly string[]): Neighbours {
  return topologies[name](nodes);
}

/** A tree in which each node has up to `children` children. */
function tree(nodes: readonly string[], children: number): Neighbours {
  const parentOf = (node: number) => (node === 0 ? -1 : Math.floor((node - 1) / children));
  return neighbours(nodes, (one, other) => parentOf(one) === other || parentOf(other) === one);
}

function neighbours(nodes: readonly string[], isNear: (one: number, other: number) => boolean): Neighbours {
  return Object.fromEntries(nodes.map((node, one) => [node, nodes.filter((_, other) => isNear(one, other))]));
}
