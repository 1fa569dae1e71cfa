import type { Node, Note } from "adrift-raft/labs";

/**
 * n1 sends a message to all nodes. One of the four nodes lies, perhaps
 * n1.
 */
export default function tell(
  node: Node,
  tellAll: (note: Note) => void,
  deliver: (message: string) => void,
) {
  return {
    /** Runs on n1 if it is honest. */
    broadcast(message: string) {
      tellAll({ kind: "message", message });
    },

    /**
     * A note has arrived. Its sender is certain: no node can send under
     * another name.
     */
    receive({ kind, message }: Note, sender: string) {
      if (kind === "message" && sender === "n1") deliver(message);
    },
  };
}
