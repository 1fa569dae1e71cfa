import type { Handlers, Node } from "adrift-raft/node";

/**
 * Runs on every node, at each start. This version has only the second
 * phase, and no ballots.
 */
export default function paxos(
  node: Node,
  decide: (value: string) => void,
): Handlers {
  let acceptances = 0;

  return {
    /** A client wants this value to be the decision. */
    propose({ value }) {
      acceptances = 0;
      for (const id of node.ids) {
        node.send(id, { type: "accept", value });
      }
    },

    /** The proposer `src` asks this node to accept a value. */
    accept({ value }, { src }) {
      node.send(src, { type: "accepted", value });
    },

    /** A node has accepted this node's value. */
    accepted({ value }) {
      acceptances += 1;
      if (acceptances > node.ids.length / 2) decide(value);
    },
  };
}
