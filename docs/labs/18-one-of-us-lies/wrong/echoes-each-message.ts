// fails: agreement, hint: 1, in a larger case
import type { Node, Note } from "adrift-raft/labs";

export default function tell(_node: Node, tellAll: (note: Note) => void, deliver: (message: string) => void) {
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

      if (kind === "message" && sender === "n1") once(`echo ${message}`, () => tellAll({ kind: "echo", message }));
      if ((kind === "echo" && senders.size >= 3) || (kind === "ready" && senders.size >= 2)) {
        once("ready", () => tellAll({ kind: "ready", message }));
      }
      if (kind === "ready" && senders.size >= 3) once("deliver", () => deliver(message));
    },
  };
}
