/** A client that writes through all that the operator does, and the checks of what it was promised. */

import { hasSameItems } from "../../device/lists.ts";
import type { MachineHost } from "../../device/machine/host.ts";
import type { Reply } from "../../device/transport/protocol.ts";
import type { BrokenInvariant } from "../checks/violation.ts";
import type { Era, RackDirectory, RackListener } from "./rack.ts";

/** Each write opens a session, and stores a key of its own. */
export class Ledger implements RackListener {
  /** The keys that the present cluster must have. */
  promised: string[] = [];
  /** The first invariant that is broken. */
  broken: (BrokenInvariant & { readonly board: string }) | null = null;
  /** The cluster that the operator has bootstrapped last; `null` while two restores compete, when no write is guaranteed. */
  era: Era | null = null;
  /** The data directories that have answered a client of any service since the last `probe`. */
  readonly serving = new Set<RackDirectory>();
  #requests = 0;
  /** Open sessions that have not written yet. */
  #sessions: number[] = [];
  /** The highest session of all, and of earlier eras. Like a fencing token, it is the index of an entry. */
  #highestToken = 0;
  #formerToken = 0;
  /** The doubted or damaged data directories since whose wait no board has committed anything. */
  readonly #needed = new Set<RackDirectory>();

  /** Notes a bootstrap, and the keys that it starts with. */
  begin(era: Era, promised: readonly string[]): void {
    this.era = era;
    this.promised = [...promised];
    this.#formerToken = this.#highestToken;
  }

  /** Sends the next requests to every leader: a client cannot know which is the right one. */
  work(directories: readonly RackDirectory[]): void {
    const sessions = this.#sessions.splice(0);
    for (const { board } of directories.filter((directory) => directory.board.status?.role === "leader")) {
      board.request({ type: "register", client, request: this.#nextRequest() }, 0);
      for (const session of sessions) {
        const request = this.#nextRequest();
        const command = { op: "write", key: String(request), value: true };
        board.request({ type: "command", client, request, session, firstPending: request, machine: "kv", command }, 0);
      }
    }
  }

  /** Sends each board a read that it could answer alone. */
  probe(directories: readonly RackDirectory[]): void {
    this.serving.clear();
    const read = { machine: "kv", query: { op: "read", key: "any" }, mode: "stale" } as const;
    for (const { board } of directories)
      board.request({ type: "query", client: "probe", request: this.#nextRequest(), ...read }, 0);
  }

  replied(directory: RackDirectory, { client: receiver, request, outcome }: Reply): void {
    if (outcome.kind !== "ok") return;
    this.serving.add(directory);
    if (receiver !== client || this.era === null) return;
    if (directory.era !== this.era) this.report("only the owner's cluster answers", directory, "it leads another one");
    const { value } = outcome;
    if (typeof value !== "number") {
      this.promised.push(String(request));
      return;
    }
    if (value <= this.#formerToken)
      this.report("tokens rise over a restore", directory, `it gives out ${value} after ${this.#formerToken}`);
    this.#highestToken = Math.max(this.#highestToken, value);
    this.#sessions.push(value);
  }

  received(directory: RackDirectory, sender: RackDirectory): void {
    const leader = directory.board.replica?.raft?.leader;
    if (!leader || leader !== sender.board.replica?.raft?.id || sender.board.replica.raft.role !== "leader") return;
    directory.era ??= sender.era;
    // A directory without entries has nothing to mix with the leader's.
    if (directory.board.replica?.raft?.lastIndex === 0) directory.era = sender.era;
    if (directory.era !== sender.era)
      this.report("cards from before a restore stay out", directory, `it follows ${leader}`);
  }

  readonly event: RackListener["event"] = (directory, event) => {
    if (event.type === "doubted" || event.type === "damaged") this.#needed.add(directory);
    if (event.type === "committed") this.#needed.clear();
    if ((event.type === "stopped" || event.type === "reborn") && this.#needed.has(directory))
      this.report("data is given up only to a working majority", directory, "no entry was committed without it");
    if (event.type === "reborn") directory.era = null;
    if (event.type === "opened") this.#opened(directory);
  };

  /** Checks a board that has applied all acknowledged writes. */
  checkKeys(directory: RackDirectory, keys: readonly string[]): void {
    const lost = keys.filter((key) => !hasKey(directory.board.replica?.machines, key));
    if (lost.length > 0)
      this.report("acknowledged writes outlast the owner", directory, `it lacks ${lost.length} of ${keys.length}`);
  }

  report(invariant: string, { board }: RackDirectory, detail: string): void {
    this.broken ??= { invariant, board: board.name, detail };
  }

  #opened(directory: RackDirectory): void {
    this.#needed.delete(directory);
    const raft = directory.board.replica?.raft;
    const founders = directory.era?.founders;
    if (raft?.configurationIndex !== 0 || !founders?.includes(raft.id)) return;
    // A directory that was provisioned by mistake has its own list until it stores an entry, even if it has met the leader.
    if (raft.lastIndex === 0) return;
    const { voters } = raft.configuration;
    if (!hasSameItems(voters, founders))
      this.report("only the log changes who votes", directory, `it starts with ${voters.join(", ")}`);
  }

  #nextRequest(): number {
    this.#requests += 1;
    return this.#requests;
  }
}

const client = "ledger";

/** Whether a state has a key of the ledger. */
export function hasKey(machines: MachineHost | null | undefined, key: string): boolean {
  const read = machines?.query("kv", { op: "read", key });
  return read?.ok === true && read.value === true;
}
