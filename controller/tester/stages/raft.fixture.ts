/** A correct Raft in many styles, none of which may raise an alarm. */

import type { Body, Message, Node, Program, Timer } from "../../../device/node/index.ts";

/** How it differs from the plainest Raft. */
export type Style = {
  readonly timeoutMs?: number;
  readonly hasNoOp?: boolean;
  readonly hasPreVote?: boolean;
  /** Default: through the log. The other two need `hasNoOp`. */
  readonly reads?: "index" | "lease";
  /** Whether followers forward requests, under which name, and how often. Default: they refuse. */
  readonly forwards?: "as client" | "as itself, twice";
  readonly batchMax?: number;
  readonly dummy?: "at 0" | "at 1" | "at 1, unreported";
  /** Default: each change, with the role first. */
  readonly reports?: "whole log" | "in reverse" | "in small steps";
  /** Reports leave at once, but the state is saved this much later, and messages wait for it. */
  readonly saveMs?: number;
};

type Entry = { term: number; command: { src: string; body: Body } | null };
type Peer = { next: number; match: number; ackedMs: number };

/** Creates the program. */
export function raftOf(style: Style): Program {
  return (node) => {
    const raft = new Raft(node, style);
    const handle = (_: Body, message: Message) => raft.act(() => raft.receive(message));
    const types = ["read", "write", "cas", "forward", "relay", "vote", "voted", "append", "appended"];
    return Object.fromEntries(types.map((type) => [type, handle]));
  };
}

class Raft {
  readonly #node: Node;
  readonly #style: Style;
  readonly #timeoutMs: number;
  readonly #state: { term: number; vote: string | null; log: Entry[] };
  #role = "follower";
  #leader: string | null = null;
  #commit = 0;
  #heardMs: number;
  #timer: Timer | null = null;
  #ballot: { term: number; isPre: boolean; voters: Set<string> } | null = null;
  #peers = new Map<string, Peer>();
  #reads: { sinceMs: number; command: NonNullable<Entry["command"]> }[] = [];
  #outbox: [string, Body][] = [];
  #isSaving = false;
  #reported: { role: string; vote: string; log: readonly Entry[] | null; commit: number } = {
    role: "",
    vote: "",
    log: null,
    commit: 0,
  };
  readonly #store = new Map<unknown, unknown>();
  readonly #answers = new Map<string, Body>();

  constructor(node: Node, style: Style) {
    this.#node = node;
    this.#style = style;
    this.#timeoutMs = style.timeoutMs ?? 150;
    this.#heardMs = node.nowMs;
    this.#state = JSON.parse(JSON.stringify(node.saved ?? { term: 0, vote: null, log: [] }));
    this.act(() => this.#awaitLeader());
  }

  act(action: () => void): void {
    action();
    this.#report();
    const flush = () => {
      this.#isSaving = false;
      this.#node.save(this.#state);
      for (const [to, body] of this.#outbox.splice(0)) this.#node.send(to, body);
    };
    const { saveMs } = this.#style;
    if (saveMs === undefined) flush();
    else if (!this.#isSaving) this.#node.after(saveMs, flush);
    this.#isSaving = saveMs !== undefined;
  }

  receive({ src, body }: Message): void {
    const state = this.#state;
    const { type, term = 0, isPre } = body;
    const isLoyal = this.#role === "leader" || this.#node.nowMs - this.#heardMs < this.#timeoutMs;
    if (type === "vote" && isLoyal && (isPre || this.#style.reads === "lease")) return;
    if (term > state.term && !(type === "vote" && isPre)) {
      if (this.#role === "leader") this.#awaitLeader();
      Object.assign(state, { term, vote: null });
      [this.#role, this.#leader, this.#ballot, this.#reads] = ["follower", null, null, []];
    }
    if (type === "vote") this.#onVote(src, body);
    else if (type === "voted") this.#onVoted(src, body);
    else if (type === "append") this.#onAppend(src, body);
    else if (type === "appended") this.#onAppended(src, body);
    else if (type === "relay") this.#send(body["client"], body["answer"]);
    else this.#onRequest(src, type === "forward" ? body["request"] : body, type === "forward");
  }

  #send(to: string, body: Body): void {
    this.#outbox.push([to, body]);
  }

  #termAt(index: number): number {
    return this.#state.log[index - 1]?.term ?? 0;
  }

  #setTimer(ms: number, then: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#node.after(ms, () => this.act(then));
  }

  #awaitLeader(): void {
    this.#setTimer(this.#timeoutMs * (1 + this.#node.random()), () => this.#campaign(this.#style.hasPreVote === true));
  }

  #campaign(isPre: boolean): void {
    const { id, ids } = this.#node;
    const state = this.#state;
    const term = state.term + 1;
    if (!isPre) Object.assign(state, { term, vote: id });
    [this.#role, this.#leader, this.#ballot] = ["candidate", null, { term, isPre, voters: new Set() }];
    this.#awaitLeader();
    const last = { index: state.log.length, lastTerm: this.#termAt(state.log.length) };
    for (const other of ids) if (other !== id) this.#send(other, { type: "vote", term, isPre, ...last });
    this.#onVoted(id, { asked: term, isPre, granted: true });
  }

  #onVote(src: string, { term, isPre, index, lastTerm }: Body): void {
    const state = this.#state;
    const isFree = isPre ? term > state.term : term === state.term && (state.vote ?? src) === src;
    const granted = isFree && (lastTerm - this.#termAt(state.log.length) || index - state.log.length) >= 0;
    if (granted && !isPre) {
      state.vote = src;
      this.#awaitLeader();
    }
    this.#send(src, { type: "voted", term: state.term, asked: term, isPre, granted });
  }

  #onVoted(src: string, { asked, isPre, granted }: Body): void {
    const { id, ids } = this.#node;
    const ballot = this.#ballot;
    if (!granted || ballot === null || ballot.term !== asked || ballot.isPre !== isPre) return;
    if (2 * ballot.voters.add(src).size <= ids.length) return;
    if (isPre) {
      this.#campaign(false);
      return;
    }
    [this.#role, this.#leader, this.#ballot] = ["leader", id, null];
    const next = this.#state.log.length + 1;
    this.#peers = new Map(ids.flatMap((other) => (other === id ? [] : [[other, { next, match: 0, ackedMs: -1e9 }]])));
    if (this.#style.hasNoOp) this.#state.log.push({ term: this.#state.term, command: null });
    this.#replicate();
  }

  #onRequest(src: string, body: Body, isForwarded: boolean): void {
    const { forwards, reads } = this.#style;
    const command = isForwarded && forwards === "as client" ? { src: body["client"], body } : { src, body };
    if (this.#role === "leader") {
      if (body.type === "read" && reads !== undefined) this.#reads.push({ sinceMs: this.#node.nowMs, command });
      else this.#state.log.push({ term: this.#state.term, command });
      this.#replicate();
    } else if (isForwarded) return;
    else if (forwards === undefined || this.#leader === null) {
      this.#send(src, { type: "error", code: 11, in_reply_to: body.msg_id ?? 0 });
    } else {
      for (const msg_id of forwards === "as client" ? [body.msg_id] : [1_001, 1_002]) {
        this.#send(this.#leader, { type: "forward", request: { ...body, msg_id, client: src, asked: body.msg_id } });
      }
    }
  }

  #replicate(): void {
    for (const [id, peer] of this.#peers) this.#sendEntries(id, peer);
    this.#setTimer(this.#timeoutMs / 3, () => this.#replicate());
    this.#advance();
  }

  #sendEntries(to: string, { next }: Peer): void {
    const { term, log } = this.#state;
    const entries = log.slice(next - 1, next - 1 + (this.#style.batchMax ?? log.length));
    const previous = { index: next - 1, previousTerm: this.#termAt(next - 1) };
    this.#send(to, { type: "append", term, ...previous, entries, commit: this.#commit, sentMs: this.#node.nowMs });
  }

  #onAppend(src: string, { term, index, previousTerm, entries, commit, sentMs }: Body): void {
    const { log, term: own } = this.#state;
    const isOk = term === own && this.#termAt(index) === previousTerm;
    if (term === own) {
      [this.#role, this.#leader, this.#ballot, this.#heardMs] = ["follower", src, null, this.#node.nowMs];
      this.#awaitLeader();
    }
    if (isOk) {
      for (const [place, entry] of entries.entries()) {
        if (this.#termAt(index + place + 1) !== entry.term) log.splice(index + place, log.length, entry);
      }
      this.#commitTo(Math.min(commit, index + entries.length));
    }
    const match = isOk ? index + entries.length : Math.min(index - 1, log.length);
    this.#send(src, { type: "appended", term: own, asked: term, isOk, match, sentMs });
  }

  #onAppended(src: string, { asked, isOk, match, sentMs }: Body): void {
    const peer = this.#peers.get(src);
    if (this.#role !== "leader" || asked !== this.#state.term || peer === undefined) return;
    const before = peer.next;
    peer.ackedMs = Math.max(peer.ackedMs, sentMs);
    peer.match = Math.max(peer.match, isOk ? match : 0);
    peer.next = Math.max(peer.match + 1, isOk ? 0 : Math.min(before, match + 1));
    if (peer.next !== before && peer.next <= this.#state.log.length) this.#sendEntries(src, peer);
    this.#advance();
  }

  #advance(): void {
    const { log, term } = this.#state;
    const { nowMs, ids } = this.#node;
    const ofMajority = (own: number, field: keyof Peer) =>
      [own, ...[...this.#peers.values()].map((peer) => peer[field])].sort((a, b) => b - a)[ids.length >> 1] ?? 0;
    const index = ofMajority(log.length, "match");
    if (this.#termAt(index) === term) this.#commitTo(index);
    if (this.#termAt(this.#commit) !== term) return;
    const ackedMs = ofMajority(nowMs, "ackedMs");
    const hasLease = this.#style.reads === "lease" && nowMs < ackedMs + 0.8 * this.#timeoutMs;
    const ready = this.#reads.filter(({ sinceMs }) => hasLease || ackedMs > sinceMs);
    this.#reads = this.#reads.filter((read) => !ready.includes(read));
    for (const { command } of ready) this.#answer(command, this.#execute(command.body));
  }

  #commitTo(index: number): void {
    for (const { command } of this.#state.log.slice(this.#commit, index)) {
      if (command === null) continue;
      const { client = command.src, asked = command.body.msg_id } = command.body;
      const answer = this.#answers.get(`${client} ${asked}`) ?? this.#execute(command.body);
      this.#answers.set(`${client} ${asked}`, answer);
      if (this.#role === "leader") this.#answer(command, answer);
    }
    this.#commit = Math.max(this.#commit, index);
  }

  #execute({ type, key, value, from, to }: Body): Body {
    const old = this.#store.get(key);
    if (type !== "write" && old === undefined) return { type: "error", code: 20 };
    if (type === "cas" && old !== from) return { type: "error", code: 22 };
    if (type !== "read") this.#store.set(key, value ?? to);
    return { type: `${type}_ok`, ...(type === "read" && { value: old }) };
  }

  #answer({ src, body }: NonNullable<Entry["command"]>, result: Body): void {
    const answer = { ...result, in_reply_to: body["asked"] ?? body.msg_id };
    this.#send(src, this.#node.ids.includes(src) ? { type: "relay", client: body["client"], answer } : answer);
  }

  #report(): void {
    const { term, vote, log } = this.#state;
    const { reports: manner, dummy } = this.#style;
    const before = this.#reported;
    const now = { role: `${this.#role} ${term}`, vote: `${vote} ${term}`, log: [...log], commit: this.#commit };
    const shift = dummy?.startsWith("at 1") ? 1 : 0;
    const reports: Body[] = [];
    if (now.role !== before.role) reports.push({ type: "raft_role", role: this.#role, term });
    if (now.vote !== before.vote) reports.push({ type: "raft_vote", term, for: vote });
    const same = [...log, null].findIndex((entry, place) => entry !== before.log?.[place]);
    const logFrom = (place: number, entries: readonly Entry[]) =>
      place === 0 && (dummy === "at 0" || dummy === "at 1")
        ? { type: "raft_log", from: shift, entries: [{ term: 0, command: null }, ...entries] }
        : { type: "raft_log", from: place + 1 + shift, entries };
    if (manner === "whole log") reports.push(logFrom(0, log));
    else if (manner === "in small steps") {
      const from = Math.max(0, same - 1);
      reports.push(logFrom(from, []), ...log.slice(from).map((entry, place) => logFrom(from + place, [entry])));
    } else if (same < log.length || before.log === null) reports.push(logFrom(same, log.slice(same)));
    const first = manner === "in small steps" ? before.commit + 1 : Math.max(before.commit + 1, now.commit);
    for (let index = first; index <= now.commit; index += 1)
      reports.push({ type: "raft_commit", index: index + shift });
    for (const report of manner === "in reverse" ? reports.reverse() : reports) this.#node.send("bench", report);
    this.#reported = now;
  }
}
