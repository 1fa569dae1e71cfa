import type { Node, Note } from "adrift-raft/labs";

const firstNotes: Record<string, Record<string, string>> = { message: {}, echo: {}, ready: {} };
let isReady = false;
let isDone = false;

export default function tell(node: Node, tellAll: (note: Note) => void, deliver: (message: string) => void) {
  const liars = Math.floor((node.ids.length - 1) / 3);
  return {
    broadcast: (message: string) => tellAll({ kind: "message", message }),
    receive({ kind, message }: Note, sender: string) {
      const notes = firstNotes[kind] ?? {};
      if (sender in notes) return;
      notes[sender] = message;
      const votes = Object.values(notes).filter((each) => each === message).length;
      if (kind === "message") {
        if (sender === "n1") tellAll({ kind: "echo", message });
        return;
      }
      if (!isReady && votes > (kind === "echo" ? 2 * liars : liars)) {
        isReady = true;
        tellAll({ kind: "ready", message });
      }
      if (!isDone && kind === "ready" && votes > 2 * liars) {
        isDone = true;
        deliver(message);
      }
    },
  };
}
