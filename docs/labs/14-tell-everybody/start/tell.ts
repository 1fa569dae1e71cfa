import type { Handlers, Node } from "adrift-raft/node";

/**
 * Runs on every node. `deliver` shows a message to the people at this
 * node: once is enough.
 */
export default function tell(
  node: Node,
  deliver: (message: string) => void,
): Handlers {
  return {
    /** A person at this node has written a message for all nodes. */
    broadcast({ message }) {
      deliver(message);
    },

    /**
     * Another node has called:
     * node.send("n2", { type: "tell", message });
     */
    tell({ message }) {
      deliver(message);
    },
  };
}
