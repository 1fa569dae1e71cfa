/** Checks for a state machine: boards that apply the same commands must end in the same state, even via a snapshot. */

import type { Json } from "../../../device/json.ts";
import type { MachineResult } from "../../../device/machine/machine.ts";
import { createRandom } from "../../../device/random.ts";
import { count, grouped, ordinal, shortened } from "../../base/words.ts";
import { type FigureEvent, pictured } from "../../report/labs/figure.ts";
import { excerptOf, lined } from "../../report/trace/recording.ts";
import type { TracedMessage } from "../../report/trace/trace.ts";
import type { Check, Failure, Sentence } from "../check.ts";
import { reread } from "../judge/border.ts";
import { beat } from "../judge/pulse.ts";
import type { Learner } from "../learner.ts";
import { findingOf, type LongCase, sizesUpTo, withLongCases } from "../long-case.ts";
import { Caller, type Instance, problemOfRun } from "../scenes/caller.ts";
import {
  ignoreResult,
  isIterable,
  type Reader,
  readItems,
  readJson,
  valueText,
  wrongResult,
} from "../scenes/results.ts";
import { recordingOf } from "../scenes/tracing.ts";

/** A command: money that a person deposits or, if it is negative, withdraws. */
type Payment = { readonly account: string; readonly amount: number };

const payments: readonly Payment[] = [
  { account: "Ada", amount: 10 },
  { account: "Ada", amount: -10 },
  { account: "Bob", amount: 5 },
  { account: "Ada", amount: -1 },
];
const paymentsMax = 4;
const answerLengthMax = 200;

/** A change to the small cases. */
type Variation = {
  /** The accounts instead of Ada's and Bob's. */
  readonly accounts?: readonly [string, string];
  /** Multiplies the amounts. */
  readonly factor?: number;
  /** The payments have this distance in the log. With 1, they are all of the same millisecond. */
  readonly distance?: number;
  /** The snapshot is not the first one of n1, and n2 restarts from one of its own. */
  readonly hasMoreSnapshots?: boolean;
};

const longName = "Ada".repeat(100);
/** No account is named "constructor": a bank may keep its balances in a plain object. */
const variations: readonly Variation[] = [
  { accounts: ["Ada", "ada"] },
  { accounts: ["007", "7"] },
  { accounts: ["", ' Zoë: "a,b;c|d=e/f-g_h#i.j" '] },
  { accounts: [`${longName}1`, `${longName}2`] },
  ...[0.25, 1_000_000_001].map((factor) => ({ factor })),
  ...[1, 1_000_000, 2 ** 32].map((distance) => ({ distance })),
  { hasMoreSnapshots: true },
];

/** How the second board gets its state. */
type Start =
  /** It applies all payments. */
  | "empty"
  /** It restores a snapshot that the first board took after some payments. */
  | "snapshot"
  /** The same, but the snapshot is read only after the first board has applied the others. */
  | "late snapshot";

/** Indexes into `payments`, and how many of them are applied before the snapshot. */
type Again = Variation & { readonly places: readonly number[]; readonly before: number };

/** Creates the check of a bank whose second board gets its state as `start` specifies. */
export function machineCheck(start: Start): Check {
  const small: Check = {
    search(learner) {
      const cases = casesOf(start);
      for (const [place, each] of cases.entries()) {
        const found = `${count(each.places.length, "payment")}, found in the ${ordinal(place + 1)} run`;
        const failure = failureOf(learner, start, each, found);
        if (failure !== null) return { summary: found, failure };
      }
      return {
        summary: `holds in all ${count(cases.length, "run")} with up to ${paymentsMax} payments`,
        failure: null,
      };
    },
    usualCase: { places: [0, 2, 3], before: start === "empty" ? 0 : 2 } satisfies Again,
    repeat: (learner, again) => failureOf(learner, start, again as Again, "the same case as before"),
  };
  return withLongCases(small, [manyAccounts(start), ...(start === "empty" ? [manyPayments] : [])]);
}

/** All short lists of payments, then a few in each variation, with the snapshot at every place. */
function casesOf(start: Start): readonly Again[] {
  const lists: (readonly number[])[] = payments.map((_, place) => [place]);
  for (const list of lists) if (list.length < paymentsMax) lists.push(...payments.map((_, place) => [...list, place]));
  const varied = [[0], [2, 0, 3], [0, 1, 0, 2]].flatMap((places) => variations.map((each) => ({ ...each, places })));
  return [...lists.map((places) => ({ places })), ...varied].flatMap((each) =>
    Array.from({ length: start === "empty" ? 1 : each.places.length + 1 }, (_, before) => ({ ...each, before })),
  );
}

/** So many payments that receipts of six digits, drawn from a hash or a seeded generator, repeat. */
const manyPayments: LongCase = {
  sizes: [11_000],
  run(learner, size) {
    const [bank, board, deposit] = [new Bank(), new Board("n1", learner), { account: "Ada", amount: 10 }];
    for (let index = 1; index <= size; index += 1) {
      board.apply(deposit, index);
      const problem = bank.problemOf(deposit, board);
      if (problem !== null) return findingOf(problem, [`Ada deposits 10, ${count(index, "time")} in a row.`]);
    }
    return null;
  },
};

/** More accounts and receipts than a bank or a snapshot with a bound keeps. Each account gets two deposits. */
function manyAccounts(start: Start): LongCase {
  return {
    sizes: sizesUpTo(1_100),
    run(learner, size) {
      const deposits = Array.from({ length: 2 * size }, (_, place) => ({
        account: `guest${(place % size) + 1}`,
        amount: 10,
      }));
      const story = [
        `${count(size, "person", "people")} deposit 10 each, in accounts of their own.`,
        ...(start === "empty" ? [] : ["n1 takes a snapshot, and n2 starts with it."]),
        "They all deposit 10 again.",
      ];
      const bank = new Bank();
      const [first, second] = [new Board("n1", learner), new Board("n2", learner)];
      const before = start === "empty" ? 0 : size;
      const answers: string[] = [];
      let snapshot: Snapshot = () => [];
      for (const [place, deposit] of deposits.entries()) {
        if (place === size && start !== "empty") snapshot = snapshotOf(first, start);
        answers.push(textOf(first.apply(deposit, place + 1)));
        const problem = bank.problemOf(deposit, first);
        if (problem !== null) return findingOf(problem, story);
      }
      second.restore(snapshot);
      for (const [place, deposit] of [...deposits.entries()].slice(before)) {
        const answer = textOf(second.apply(deposit, place + 1));
        if (answer === answers[place]) continue;
        return findingOf(differs, [
          ...story,
          `For a payment to ${deposit.account}, n1 answers: ${answers[place]}. n2 answers: ${answer}.`,
        ]);
      }
      return null;
    },
  };
}

/** Two boards apply the same payments. */
function failureOf(learner: Learner, start: Start, again: Again, found: string): Failure | null {
  beat();
  learner.journal.clear();
  const { places, before, accounts = ["Ada", "Bob"], factor = 1, distance, hasMoreSnapshots } = again;
  const paid = places
    .flatMap((place) => payments[place] ?? [])
    .map(({ account, amount }) => ({ account: accounts[account === "Ada" ? 0 : 1], amount: amount * factor }));
  const ids = ["n1", "n2"];
  const events: FigureEvent[] = [];
  const story: Sentence[] = [];
  const bank = new Bank();

  const recording = recordingOf(learner, ids);
  recording?.set("log");
  recording?.tell("Both nodes start with an empty bank.");

  function note(text: string, ...messages: readonly TracedMessage[]): void {
    story.push({ text, place: null });
    recording?.tell(text, messages);
  }

  /** Applies a payment on a board, and returns the board's answer. */
  function apply(board: Board, place: number): string {
    const payment = paid[place];
    if (payment === undefined) throw new RangeError(`There is no payment ${place}.`);
    const index = 1 + place * (distance ?? 1);
    const answer = textOf(board.apply(payment, index, distance === 1 ? 1_000 : undefined));
    const shown = shortened(answer, answerLengthMax);
    events.push({ node: board.id, mark: "●", text: board.latest.ok ? shown : "refused" });
    const { account, amount } = payment;
    const deed = `${nameOf(account)} ${amount > 0 ? "deposits" : "withdraws"} ${Math.abs(amount)}`;
    const where = distance === undefined ? "" : `, in entry ${grouped(index)}`;
    recording?.set(board.id, lined(`applied entry ${grouped(index)}`, ...shown.split(", ")));
    note(`${deed}${where}. ${board.id} answers: ${shown}.`, {
      from: "log",
      to: board.id,
      label: deed,
      content: excerptOf(payment),
    });
    return answer;
  }

  function execute(): string | null {
    const first = new Board("n1", learner);
    let second = new Board("n2", learner);
    const answers: string[] = [];
    let snapshot: Snapshot = () => [];
    for (let place = 0; place <= places.length; place += 1) {
      if (start !== "empty" && (place === before || (hasMoreSnapshots && place < before))) {
        snapshot = snapshotOf(first, place === before ? start : "snapshot");
        events.push({ node: "n1", mark: "●", text: "snapshot" });
        note("n1 takes a snapshot.");
      }
      if (place === places.length) break;
      answers.push(apply(first, place));
      const problem = bank.problemOf(paid[place], first) ?? bank.wrongBalanceOn(first, accounts);
      if (problem !== null) return problem;
      if (start === "empty" && apply(second, place) !== answers[place]) return differs;
    }
    if (start !== "empty") {
      const content = excerptOf(second.restore(snapshot));
      events.push({ node: "n2", mark: "▶", text: "snapshot" });
      note("n2 starts with this snapshot.", { from: "n1", to: "n2", label: "snapshot", content });
      if (hasMoreSnapshots) {
        const own = snapshotOf(second, start);
        second = new Board("n2", learner);
        second.restore(own);
        note("n2 takes a snapshot of its own, and restarts with it.");
      }
      for (let place = before; place < places.length; place += 1) {
        if (apply(second, place) !== answers[place]) return differs;
      }
    }
    const different = accounts.find((account) => first.balanceOf(account) !== second.balanceOf(account));
    if (different === undefined) return null;
    const [one, other] = [first.balanceOf(different), second.balanceOf(different)];
    return `On n1, ${nameOf(different)} has ${one}. On n2, ${nameOf(different)} has ${other}.`;
  }

  const problem = problemOfRun({ story, recording }, execute);
  if (problem === null) return null;
  return { problem, found, ...pictured({ kind: "events", nodes: ids, events }), story, recording, again };
}

/** Reads the items of a snapshot. */
type Snapshot = () => readonly Json[];

function snapshotOf(board: Board, start: Start): Snapshot {
  const snapshot = board.snapshot();
  if (start === "late snapshot") return snapshot;
  const items = snapshot();
  return () => items;
}

function nameOf(account: string): string {
  return /^(Ada|Bob|guest\d+)$/.test(account) ? account : `"${shortened(account, 40)}"`;
}

const differs = "The nodes answer the same payment differently.";

/** A board with the learner's machine. */
class Board {
  readonly id: string;
  readonly #learner: Learner;
  readonly #machine: Instance;
  readonly #random: () => number;
  latest: MachineResult = { ok: true, value: null };

  constructor(id: string, learner: Learner) {
    const random = createRandom(id);
    this.id = id;
    this.#learner = learner;
    this.#random = () => random.between(0, randomMax) / randomMax;
    this.#machine = this.#run(() => new Caller(learner, id).start("default", [], methods));
  }

  /** A leader can write several entries in the same millisecond. */
  apply(command: Payment, index: number, timeMs = Math.ceil(index / 2) * 1_000): MachineResult {
    beat();
    const context = { index, timeMs, client: "bank" };
    this.latest = this.#run(() => this.#machine.call("apply", [command, context], readResult));
    return this.latest;
  }

  balanceOf(account: string): string {
    const result = this.#run(() => this.#machine.call("query", [account], readResult));
    return result.ok ? valueText(result.value) : "refused";
  }

  /** Takes a snapshot now. Its items are read later. */
  snapshot(): Snapshot {
    const items = this.#run(() => this.#machine.call("snapshot", [], readIterable));
    const read = () => readItems(reread(items), "snapshot").map((item) => readJson(item, "snapshot", "item"));
    return () => this.#machine.step("snapshot", () => "sends the items of its snapshot", read);
  }

  /** Returns the items that it has read. */
  restore(snapshot: Snapshot): readonly Json[] {
    const items = snapshot();
    for (const item of items) this.#run(() => this.#machine.call("restore", [item], ignoreResult));
    return items;
  }

  /** Each board has its own `Math.random`. */
  #run<Result>(call: () => Result): Result {
    this.#learner.random = this.#random;
    try {
      return call();
    } finally {
      this.#learner.random = null;
    }
  }
}

const methods = ["apply", "query", "snapshot", "restore"];
const randomMax = 1_000_000;

/** The reference model: a correct bank. */
class Bank {
  readonly #balances = new Map<string, number>();
  readonly #receipts = new Set<string>();

  /** What is wrong with a board's answer to a payment, or `null`. */
  problemOf(payment: Payment | undefined, { id, latest }: Board): string | null {
    if (payment === undefined) return null;
    const { account, amount } = payment;
    const old = this.#balances.get(account) ?? 0;
    if (old + amount < 0)
      return latest.ok ? `${nameOf(account)} has only ${old}, but ${id} accepts the payment.` : null;
    if (!latest.ok) return `${id} refuses a payment that is possible.`;
    this.#balances.set(account, old + amount);
    const { balance, receipt } = Object(latest.value);
    if (balance !== old + amount)
      return `${id} answers with the balance ${valueText(balance)}, but ${nameOf(account)} has ${old + amount}.`;
    const number = JSON.stringify(receipt) ?? "";
    if (number === "") return "The answer has no receipt.";
    if (this.#receipts.has(number)) return `Two payments have the same receipt, ${valueText(receipt)}.`;
    this.#receipts.add(number);
    return null;
  }

  /** What is wrong with a board's answers to `query`, or `null`. */
  wrongBalanceOn(board: Board, accounts: readonly string[]): string | null {
    for (const account of accounts) {
      const [shown, right] = [board.balanceOf(account), String(this.#balances.get(account) ?? 0)];
      if (shown !== right) return `${nameOf(account)} has ${right}, but \`query\` on ${board.id} answers: ${shown}.`;
    }
    return null;
  }
}

const readResult: Reader<MachineResult> = (result, name) => {
  const { ok, value } = Object(result);
  if (typeof ok !== "boolean") throw wrongResult(name, result, '{ ok: true, value: … } or { ok: false, error: "…" }');
  // The copy would have `null` instead, which hides the cause.
  if (ok && [value, value?.balance, value?.receipt].some(Number.isNaN))
    throw wrongResult(name, result, "a number in place of NaN");
  return readJson(result, name) as MachineResult;
};

const readIterable: Reader<Iterable<unknown>> = (result, name) => {
  if (isIterable(result)) return result;
  throw wrongResult(name, result, "a list");
};

function textOf(result: MachineResult): string {
  if (!result.ok) return `refused, ${JSON.stringify(result.error)}`;
  if (typeof result.value !== "object" || result.value === null) return valueText(result.value);
  return Object.entries(result.value)
    .map(([name, value]) => `${name} ${JSON.stringify(value)}`)
    .join(", ");
}
