/** Checks the tree after each entry, on the first board that applies it. */

import type { AppliedStep, StepResult, Tree } from "../../../device/machine/tree/index.ts";
import type { Report } from "./connection-checks.ts";
import type { TreeHistory } from "./tree-history.ts";

/** The tag that simulated clients put in their data: the client's sequence number for that write. */
const tagPattern = /^write (\d+)$/;

/** The data of a client's write. Each write of a client has a higher number than the one before. */
export function taggedData(number: number): string {
  return `write ${number}`;
}

/** The checks of the tree that all boards share. */
export class TreeChecks {
  readonly #history: TreeHistory;
  readonly #report: Report;
  /** All paths that exist, according to the changes that gateways match against their watches. */
  readonly #present = new Set<string>();
  /** The paths of all sequential nodes so far. */
  readonly #numbered = new Set<string>();
  /** By session: the number of its last write that took effect. */
  readonly #lastWrite = new Map<number, number>();
  /** By session: the client that has opened it, or was the last to take it over. */
  readonly #owners = new Map<number, string>();
  readonly #ended = new Set<number>();

  constructor(history: TreeHistory, report: Report) {
    this.#history = history;
    this.#report = report;
  }

  /** Checks the steps of an entry. @param client `null` for an entry of the leader itself */
  applied(board: string, tree: Tree, client: string | null): void {
    const { steps } = tree.latest;
    const wrong = (invariant: string, detail: string): void => this.#report(invariant, board, detail);
    for (const step of steps) {
      this.#note(step);
      this.#checkSession(step, tree, wrong);
      this.#checkWrites(step, wrong);
      if (client !== null) this.#checkOwner(step, client, wrong);
    }
    for (const step of steps) this.#checkMulti(step, tree, wrong);
    this.#history.lastZxid = tree.lastZxid;
  }

  #note({ zxid, changes }: AppliedStep): void {
    for (const change of changes) {
      this.#history.add(zxid, change);
      if (change.kind === "created") this.#present.add(change.path);
      if (change.kind === "deleted") this.#present.delete(change.path);
    }
  }

  #checkSession({ session, result, sessionChange }: AppliedStep, tree: Tree, wrong: Wrong): void {
    if (this.#ended.has(session) && !("error" in result)) {
      wrong("nothing takes effect in a session that has ended", "it carried out a request of such a session");
    }
    if (sessionChange?.kind !== "ended") return;
    this.#ended.add(session);
    const [left] = tree.nodes.ephemeralsOf(session);
    if (left !== undefined)
      wrong("an ephemeral node has a live session", `${left} still exists, although its session has ended`);
  }

  #checkOwner({ session, result, sessionChange }: AppliedStep, client: string, wrong: Wrong): void {
    if (sessionChange !== null && sessionChange.kind !== "ended") this.#owners.set(sessionChange.session, client);
    const owner = this.#owners.get(session) ?? client;
    if (owner === client || hasFailed(result)) return;
    wrong(
      "a session acts only through its latest board",
      `it carried out a request through ${client}, but the session has moved to ${owner}`,
    );
  }

  #checkWrites({ session, result, operations }: AppliedStep, wrong: Wrong): void {
    if (hasFailed(result)) return;
    for (const { result: done, node } of operations) {
      const { path } = done;
      if (path !== undefined && /\d{10}$/.test(path)) {
        if (this.#numbered.has(path))
          wrong("a sequence number is never used again", `it created ${path} a second time`);
        this.#numbered.add(path);
      }
      const number = Number(tagPattern.exec(typeof node?.data === "string" ? node.data : "")?.[1] ?? 0);
      if (number === 0) continue;
      const last = this.#lastWrite.get(session) ?? 0;
      if (number <= last) {
        wrong(
          "the writes of a session take effect in order, once",
          `it applied a client's write ${number} after its write ${last}`,
        );
      }
      this.#lastWrite.set(session, number);
    }
  }

  /** The operations of a failed multi report no changes, so the nodes must be the same as before. */
  #checkMulti({ zxid, result }: AppliedStep, tree: Tree, wrong: Wrong): void {
    if (!("operations" in result) || !hasFailed(result)) return;
    for (const path of this.#present) {
      const node = tree.nodes.get(path);
      if (node !== undefined && node.czxid !== zxid && node.mzxid !== zxid) continue;
      wrong("a multi takes effect completely or not at all", `a transaction failed, but has changed ${path}`);
    }
  }
}

function hasFailed(result: StepResult): boolean {
  if ("operations" in result) return result.operations.some(({ error }) => error !== undefined);
  return "error" in result;
}

type Wrong = (invariant: string, detail: string) => void;
