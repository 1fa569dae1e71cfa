/** Lab 7: two nodes with the learner's bank. A third one stands for Raft, and sends them the entries of its log. */

import type { Body, Handlers, Node } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { count } from "../../../base/words.ts";
import type { Rules } from "../../play/rules.ts";
import { requestTo } from "../../play/scene-moves.ts";
import { orStop, Stop } from "../../scenes/caller.ts";
import type { Learner } from "../../script/learner.ts";
import type { Move, Play } from "../../trace/play.ts";
import { lined } from "../../trace/recording.ts";
import { MessageIds } from "../../trace/tape.ts";
import * as banks from "./bank.ts";

const boards = ["n1", "n2"];
const client = "c1";
const ids = ["log", ...boards];

/** The rules of one run. Snapshots are offered only in the checks that use them. */
export function bankRules(learner: Learner, start: banks.Start, variation: banks.Variation): Rules {
  const run = new BankRun(learner, start, variation);
  return {
    start: hostOf((node) => (node.id === "log" ? run.startLog(node) : run.startBoard(node))),
    client: "person",
    panelOf(world, id) {
      const { payments = 0, ...balances } = Object(world.savedBy(id));
      if (id === "log") return lined(count(payments, "payment"), "ordered by Raft");
      return lined(count(payments, "payment"), ...Object.entries(balances).map((pair) => pair.join(": ")));
    },
    labelOf,
    requestsAt: (node) => run.requestsAt(node).map((body) => ({ label: labelOf(body), body, client })),
    judge: () => run.problem,
    allows: (_fault, node) => node !== "log",
  };
}

/** The moves that call the learner's functions in the same order as a case of the check. */
export function bankPlay(start: banks.Start, given: banks.BankCase): Play {
  const { places, before, hasMoreSnapshots, restartsLate } = given;
  const messageIds = new MessageIds();
  for (const id of ids) messageIds.restart(id);
  const ask = (node: string, type: string, fields = {}): Move => requestTo(node, { type, ...fields });
  const pass = (kind: "deliver" | "drop", dest: string, src = "log", type = "entry"): Move => ({
    kind,
    message: messageIds.of({ src, dest, body: { type } }),
  });
  const moves = banks.paymentsOf(given, places).flatMap((payment, place) => {
    const paying = [ask("log", "pay", payment), pass("deliver", "n1")];
    if (start === "empty") return [...paying, pass("deliver", "n2")];
    if (place === before || (hasMoreSnapshots && place < before)) paying.unshift(ask("n1", "take_snapshot"));
    return place < before ? [...paying, pass("drop", "n2")] : paying;
  });
  if (start !== "empty") {
    if (before === places.length) moves.push(ask("n1", "take_snapshot"));
    moves.push(ask("n1", "send_snapshot"), pass("deliver", "n2", "n1", "snapshot"));
    const restart = (["crash", "restart"] as const).map((kind): Move => ({ kind, node: "n2" }));
    if (hasMoreSnapshots) moves.push(ask("n2", "take_snapshot"), ...(restartsLate ? [] : restart));
    moves.push(...places.slice(before).map(() => pass("deliver", "n2")));
    if (restartsLate) moves.push(...restart, { kind: "run" });
  }
  return { ids, seed: 1, given, moves: [...moves, ask("n2", "query")] };
}

/** A snapshot after so many payments. */
type Stored = { readonly payments: number; readonly read: banks.Snapshot };

/** The nodes' programs, and what outlasts their restarts. */
class BankRun {
  problem: string | null = null;
  readonly #learner: Learner;
  readonly #start: banks.Start;
  readonly #variation: banks.Variation;
  readonly #bank = new banks.Bank();
  readonly #log: Body[] = [];
  /** For each payment: the node that applied it first, its answer, and the correct balances after it. */
  readonly #firsts: { readonly id: string; readonly answer: string; readonly balances: readonly string[] }[] = [];
  /** By node: its latest snapshot, from which it restarts. */
  readonly #snapshots = new Map<string, Stored>();

  constructor(learner: Learner, start: banks.Start, variation: banks.Variation) {
    this.#learner = learner;
    this.#start = start;
    this.#variation = variation;
  }

  requestsAt(node: string): readonly Body[] {
    if (node === "log")
      return banks.paymentsOf(this.#variation, [...banks.payments.keys()]).map((each) => ({ type: "pay", ...each }));
    const types = ["query", "catch_up"];
    if (this.#start !== "empty") types.push("take_snapshot");
    if (this.#snapshots.has(node)) types.push("send_snapshot");
    return types.map((type) => ({ type }));
  }

  startLog(node: Node): Handlers {
    const log = this.#log;
    return {
      pay: ({ account, amount }) => {
        const entry = { type: "entry", account, amount, ...banks.contextAt(this.#variation, log.length) };
        node.save({ payments: log.push(entry) });
        for (const id of boards) node.send(id, entry);
      },
      fetch({ after }, { src }) {
        for (const entry of log.slice(after)) node.send(src, entry);
      },
    };
  }

  startBoard(node: Node): Handlers {
    const { id } = node;
    let board = new banks.Board(id, this.#learner);
    let payments = 0;
    const fetch = () => node.send("log", { type: "fetch", after: payments });
    const restore = (stored: Stored) => {
      this.#snapshots.set(id, stored);
      board.restore(stored.read);
      payments = stored.payments;
      node.save({ payments, ...this.#balancesOn(board) });
    };
    const own = this.#snapshots.get(id);
    if (own === undefined) node.save({ payments });
    else restore(own);
    if (payments < this.#log.length) fetch();
    return {
      entry: ({ account, amount, index, timeMs }) => {
        const next = banks.contextAt(this.#variation, payments).index;
        if (index > next) fetch();
        if (index !== next) return this.#note(`${id} ignores entry ${index}, because its next one is ${next}.`);
        node.send(client, { type: "answer", result: board.apply({ account, amount }, index, timeMs) });
        this.problem ??= this.#judgeAnswer(board, { account, amount }, payments);
        payments += 1;
        node.save({ payments, ...this.#balancesOn(board) });
      },
      catch_up: fetch,
      query: () => {
        this.problem ??= this.#judgeBalances(board, payments);
      },
      take_snapshot: () => {
        const read = banks.snapshotOf(board, this.#start);
        // An iterator can be read only once.
        let items: ReturnType<banks.Snapshot> | undefined;
        this.#snapshots.set(id, { payments, read: () => (items ??= read()) });
        this.#note(`${id} takes a snapshot.`);
      },
      send_snapshot: () => {
        const stored = this.#snapshots.get(id);
        if (stored)
          node.send(id === "n1" ? "n2" : "n1", { type: "snapshot", payments: stored.payments, items: stored.read() });
      },
      snapshot: ({ payments: contained, items }) => {
        board = this.#learner.journal.muted(() => new banks.Board(id, this.#learner));
        restore({ payments: contained, read: () => items });
        this.#note(`${id} restores it.`);
      },
    };
  }

  /** The correct bank judges the first answer to a payment. All later ones must equal it. */
  #judgeAnswer(board: banks.Board, payment: banks.Payment, place: number): string | null {
    const [first, answer] = [this.#firsts[place], banks.textOf(board.latest)];
    this.#note(`${board.id} answers: ${answer}.`);
    if (first?.answer === answer) return null;
    if (first !== undefined) {
      this.#note(`Earlier, ${first.id} answered: ${first.answer}.`);
      return banks.differs;
    }
    const accounts = banks.accountsOf(this.#variation);
    const problem = this.#bank.problemOf(payment, board) ?? this.#bank.wrongBalanceOn(board, accounts);
    this.#firsts.push({ id: board.id, answer, balances: accounts.map((account) => this.#bank.balanceOf(account)) });
    return problem;
  }

  /** A node may lag behind, so its balances are compared with those after the same payment. */
  #judgeBalances(board: banks.Board, payments: number): string | null {
    const { id = board.id, balances = [] } = this.#firsts[payments - 1] ?? {};
    for (const [at, account] of banks.accountsOf(this.#variation).entries()) {
      const [name, shown, right] = [banks.nameOf(account), board.balanceOf(account), balances[at] ?? "0"];
      this.#note(`${name} has ${shown}.`);
      if (shown === right) continue;
      const when =
        id !== board.id && payments === this.#firsts.length ? `On ${id}` : `After ${count(payments, "payment")}`;
      return `${when}, ${name} has ${right}. On ${board.id}, ${name} has ${shown}.`;
    }
    return null;
  }

  /** The check does not make these calls, so their failure does not belong to the run. */
  #balancesOn(board: banks.Board): Record<string, string | number> {
    const pairs = banks.accountsOf(this.#variation).map((account) => {
      const shown = this.#learner.journal.muted(() => orStop(() => board.balanceOf(account)));
      return [
        banks.nameOf(account),
        shown instanceof Stop ? "?" : Number.isFinite(Number(shown)) ? Number(shown) : shown,
      ];
    });
    return Object.fromEntries(pairs);
  }

  #note(text: string): void {
    this.#learner.journal.recording?.tell(text);
  }
}

function labelOf({ type = "", account, amount, result }: Body): string {
  if (type === "answer") return result.ok ? `receipt ${JSON.stringify(result.value?.receipt)}` : "refused";
  return account === undefined ? type.replace("_", " ") : `${banks.nameOf(account)} ${amount > 0 ? "+" : ""}${amount}`;
}
