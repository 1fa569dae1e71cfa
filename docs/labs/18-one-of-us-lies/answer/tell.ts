import type { Node, Note } from "adrift-raft/labs";

/**
 * Echo what n1 said. Be ready at three equal echoes, or if an honest
 * node is ready. Deliver when three nodes are ready.
 */
export default function tell(
  _node: Node,
  tellAll: (note: Note) => void,
  deliver: (message: string) => void,
) {
  /** By note: the nodes that have sent it. */
  const votes = new Map<string, Set<string>>();
  const done = new Set<string>();
  const once = (name: string, act: () => void) => {
    if (done.has(name)) return;
    done.add(name);
    act();
  };

  return {
    broadcast(message: string) {
      tellAll({ kind: "message", message });
    },
    receive({ kind, message }: Note, sender: string) {
      const name = `${kind} ${message}`;
      const senders = votes.get(name) ?? new Set();
      votes.set(name, senders.add(sender));

      if (kind === "message" && sender === "n1") {
        once("echo", () => tellAll({ kind: "echo", message }));
      }
      if (
        (kind === "echo" && senders.size >= 3) ||
        (kind === "ready" && senders.size >= 2)
      ) {
        once("ready", () => tellAll({ kind: "ready", message }));
      }
      if (kind === "ready" && senders.size >= 3) {
        once("deliver", () => deliver(message));
      }
    },
  };
}
