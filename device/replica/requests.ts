/** Handles the requests of clients and operators. */

import type { Applied, MachineHost } from "../machine/host.ts";
import { encodeCommand, hasValidNumbers, type LogCommand, type SessionCommand } from "../machine/log-command.ts";
import type { Entry, LogIndex, Raft, ReadResult } from "../raft/index.ts";
import type { Administration, Outcome, Reply, Request } from "../transport/protocol.ts";
import type { DirectoryGuard } from "./data-directory/directory-guard.ts";
import type { Handover } from "./handover.ts";
import type { Via } from "./host.ts";
import { setMembers } from "./members.ts";
import { PendingRequests } from "./pending.ts";
import type { Quota } from "./quota.ts";

type Query = Extract<Request, { type: "query" }>;

/** Settings of the request handling. */
export type RequestsSettings = {
  readonly raft: Raft;
  readonly machines: MachineHost;
  readonly quota: Quota;
  readonly handover: Pick<Handover, "isRunning" | "chosen">;
  readonly guard: Pick<DirectoryGuard, "whyNotServing">;
  readonly reply: (via: Via, reply: Reply) => void;
  readonly onProposed: (request: Request, via: Via, index: LogIndex) => void;
  /** The wall clock in milliseconds, which a leader writes into the log. */
  readonly wallMs: () => number;
  /**
   * Notes what a query reports to the leader. Returns `false` if its answer would soon be wrong, so that the client must
   * repeat it.
   */
  readonly recordActivity: (query: Query) => boolean;
  /** The limits of pending requests and of their commands. One client gets at most half of each. */
  readonly pending: { readonly requestsMax: number; readonly bytesMax: number };
};

/** The requests during one boot of a board. */
export class Requests {
  readonly #settings: RequestsSettings;
  readonly #pending: PendingRequests;
  #nextRead = 1;

  constructor(settings: RequestsSettings) {
    this.#settings = settings;
    this.#pending = new PendingRequests(settings.pending, settings.reply);
  }

  /** The pending requests, and the shares of the limits that they take. */
  get pending(): PendingRequests["counts"] {
    return this.#pending.counts;
  }

  /** Handles a request. Every board replies, but a board that cannot answer replies with `retry`. */
  handle(request: Request | Administration, via: Via): void {
    const { machines, raft, guard, handover } = this.#settings;
    const { whyNotServing } = guard;
    if (whyNotServing !== null) {
      this.#retry(request, via, whyNotServing);
      return;
    }
    switch (request.type) {
      case "register":
        this.#propose(request, via, { kind: "register", client: request.client, timeMs: this.#settings.wallMs() });
        return;
      case "command": {
        const wrong = machines.check(request.machine, request.command);
        if (wrong !== null) this.#answer(request, via, { kind: "refused", error: wrong });
        else this.#propose(request, via, entryOf(request, this.#settings.wallMs()));
        return;
      }
      case "query":
        if (request.mode === "stale") this.#answer(request, via, this.#ask(request));
        else this.#read(request, via);
        return;
      case "transfer":
      case "changeMembers":
        if (request.type === "transfer" && raft.configuration.voters.includes(request.to)) handover.chosen(raft.term);
        // The cache's leader may be a candidate already, and would win against the operator's choice.
        if (handover.isRunning) this.#retry(request, via, "leadership is moving to the cache's leader");
        else this.#answer(request, via, administer(raft, request));
        return;
      default:
        request satisfies never;
    }
  }

  /** The command of an entry, if this board has proposed and kept it. */
  keptFor(entry: Entry): SessionCommand | undefined {
    return this.#pending.keptFor(entry);
  }

  /** Call after an entry was applied. Answers the request that waits for it. */
  applied(entry: Entry, applied: Applied | null): void {
    this.#settings.quota.applied(entry.index);
    this.#pending.applied(entry.index, entry.term, applied === null ? null : applied.outcome);
  }

  /** Call with the core's result of a read. */
  readDone(read: ReadResult): void {
    if (read.ready) this.#pending.readConfirmed(read.id, read.index);
    else this.#pending.readFailed(read.id, read.reason, this.#settings.raft.leader);
  }

  /** Answers the reads whose index has been applied. */
  answerReads(): void {
    const { raft } = this.#settings;
    this.#pending.answerReads((index) => raft.mayAnswerRead(index), this.#ask);
  }

  /** Call while this board does not lead. Rejects the pending commands. */
  leadershipLost(): void {
    this.#pending.leadershipLost(this.#settings.raft.leader);
  }

  /** Call while this board has no leader. Rejects the reads that wait for entries. */
  leaderLost(): void {
    this.#pending.leaderLost();
  }

  #propose(request: Request, via: Via, command: LogCommand): void {
    if (this.#pending.updateRoute(request, via)) return;
    const { quota, raft } = this.#settings;
    const admitted = command.kind === "command" ? quota.admit(command) : { entry: command, growthBytes: 0 };
    if (admitted === null) {
      this.#retry(request, via, "the cluster is nearly full, and earlier writes are not applied yet");
      return;
    }
    const data = encodeCommand(admitted.entry);
    if (!this.#pending.hasRoom(request.client, data.length)) {
      this.#retry(request, via, this.#overload(request));
      return;
    }
    const proposed = raft.propose(data);
    if (!proposed.ok) {
      this.#retry(request, via, proposed.reason);
      return;
    }
    quota.reserve(proposed.index, admitted.growthBytes);
    this.#pending.addCommand(request, via, proposed, data.length, this.#keep(admitted.entry));
    this.#settings.onProposed(request, via, proposed.index);
  }

  #keep(entry: LogCommand): SessionCommand | undefined {
    if (entry.kind !== "command" || !hasValidNumbers(entry)) return undefined;
    const command = this.#settings.machines.machines.get(entry.machine)?.keep?.(entry.command) ?? null;
    return command === null ? undefined : { ...entry, command };
  }

  #read(query: Query, via: Via): void {
    const isRecorded = this.#settings.recordActivity(query);
    if (this.#pending.updateRoute(query, via)) return;
    if (!isRecorded) {
      this.#retry(query, via, "only the leader may confirm sessions, and not while one of them is about to end");
      return;
    }
    const read = this.#nextRead;
    this.#nextRead += 1;
    const refused = this.#pending.hasRoom(query.client, 0)
      ? this.#settings.raft.read(read, query.mode === "lease")
      : this.#overload(query);
    if (refused === null) this.#pending.addRead(read, query, via);
    else this.#retry(query, via, refused);
  }

  #overload({ client }: Request): string {
    return `the leader is overloaded: ${this.#pending.size} requests are pending, too many of them from ${client}`;
  }

  readonly #ask = ({ machine, query, client }: Query): Outcome => {
    const result = this.#settings.machines.query(machine, query, client);
    return result.ok ? { kind: "ok", value: result.value } : { kind: "refused", error: result.error };
  };

  #retry(request: Request | Administration, via: Via, error: string): void {
    this.#answer(request, via, { kind: "retry", error, leader: this.#settings.raft.leader });
  }

  #answer({ client, request }: Request | Administration, via: Via, outcome: Outcome): void {
    this.#settings.reply(via, { client, request, outcome });
  }
}

function entryOf(request: Extract<Request, { type: "command" }>, timeMs: number): LogCommand {
  const { client, session, firstPending, machine, command } = request;
  return { kind: "command", client, session, request: request.request, firstPending, machine, command, timeMs };
}

/** Starts an operator's request. The outcome reports whether it has started, not whether it is complete. */
function administer(raft: Raft, request: Administration): Outcome {
  const refused = request.type === "transfer" ? raft.transfer(request.to) : changeMembers(raft, request);
  if (refused === null) return { kind: "ok", value: true };
  if (raft.role === "leader") return { kind: "refused", error: sentence(refused, request) };
  return { kind: "retry", error: refused, leader: raft.leader };
}

function changeMembers(raft: Raft, target: Extract<Administration, { type: "changeMembers" }>): string | null {
  const changed = setMembers(raft, target);
  return changed.ok ? null : changed.reason;
}

/** Turns a reason from the core into a sentence. Does not capitalize names of members. */
function sentence(reason: string, request: Administration): string {
  const members = request.type === "transfer" ? [request.to] : [...request.voters, ...request.learners];
  const startsWithName = members.some((member) => reason.startsWith(`${member} `));
  return `${startsWithName ? reason : reason.charAt(0).toUpperCase() + reason.slice(1)}.`;
}
