/** Records events of the tree and its sessions: what each log entry changes, and the activity that the leader sees. */

import type { Json } from "../../../device/json.ts";
import type { Applied, MachineHost } from "../../../device/machine/host.ts";
import { dataLengthOf, previewLength, Tree } from "../../../device/machine/tree/index.ts";
import type { ServicePart } from "../service.ts";
import type { SessionEvent, ShownNode, TreeEvent } from "./events.ts";

type Emit = (event: TreeEvent | SessionEvent) => void;

/** Records the events of a simulated cluster. */
export function recordTree(nowUs: () => number, emit: Emit): ServicePart {
  const recorder = new TreeRecorder(nowUs, emit);
  return {
    applied: (board, index, applied) => recorder.applied(board.replica?.machines, index, applied),
    sessionActive: (session, silentUs) => recorder.reported(session, silentUs),
  };
}

/** The events of one cluster. Each entry is recorded when the first board applies it. */
class TreeRecorder {
  readonly #nowUs: () => number;
  readonly #emit: Emit;
  #index = 0;

  constructor(nowUs: () => number, emit: Emit) {
    this.#nowUs = nowUs;
    this.#emit = emit;
  }

  /** Call when the leader counts from now on how long a session is silent. */
  reported(session: number, silentUs: number): void {
    this.#session(session, { type: "reported", silentUs });
  }

  /** Call after an entry was applied to these machines. */
  applied(machines: MachineHost | null | undefined, index: number, { kind }: Applied): void {
    if (index <= this.#index) return;
    this.#index = index;
    const tree = treeOf(machines);
    if (tree?.latest.index !== index) return;
    for (const { changes, sessionChange } of tree.latest.steps) {
      // Only the leader's own entries end a session that its client has not closed.
      const type = kind === "maintained" ? "expired" : "closed";
      if (sessionChange?.kind === "ended") this.#session(sessionChange.session, { type });
      for (const { path } of changes) {
        this.#emit({ atUs: this.#nowUs(), kind: "tree", index, path, node: shownNode(tree, path) });
      }
    }
  }

  #session(session: number, change: SessionEvent["change"]): void {
    this.#emit({ atUs: this.#nowUs(), kind: "session", session, change });
  }
}

/** The tree of a board's machines. */
export function treeOf(machines: MachineHost | null | undefined): Tree | null {
  const tree = machines?.machines.get("tree");
  return tree instanceof Tree ? tree : null;
}

function shownNode(tree: Tree, path: string): ShownNode | null {
  const node = tree.nodes.get(path);
  if (node === undefined) return null;
  const { data, lifetime } = node;
  const owner = "session" in lifetime ? tree.sessions.get(lifetime.session)?.owner : undefined;
  return showNode(data, dataLengthOf(data), owner ?? null);
}

/** A node with `bytes` of data, as people see it. `owner` is that of its session. */
export function showNode(data: Json, bytes: number, owner: string | null): ShownNode {
  return {
    data: typeof data === "string" ? data.slice(0, previewLength) : bytes === 0 ? "" : `(${bytes} bytes)`,
    // A board's gateway owns the sessions of ZooKeeper's clients, which have no names.
    owner: owner?.replace(/^(.+)\.zookeeper\.\w+$/, "a client of $1") ?? null,
  };
}
