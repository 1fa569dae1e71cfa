/** Lab 7: the payments, a board with the learner's bank, and the correct bank that judges its answers. */

import type { Json } from "../../../../device/json.ts";
import type { MachineResult } from "../../../../device/machine/machine.ts";
import { createRandom } from "../../../../device/random.ts";
import { shortened } from "../../../base/words.ts";
import { reread } from "../../judge/border.ts";
import { beat } from "../../judge/pulse.ts";
import { Caller, type Instance } from "../../scenes/caller.ts";
import {
  ignoreResult,
  type Reader,
  readItems,
  readIterable,
  readJson,
  valueText,
  wrongResult,
} from "../../scenes/results.ts";
import type { Learner } from "../../script/learner.ts";

/** A command: money that a person deposits or, if it is negative, withdraws. */
export type Payment = { readonly account: string; readonly amount: number };

/** The payments of which the small cases consist. */
export const payments: readonly Payment[] = [
  { account: "Ada", amount: 10 },
  { account: "Ada", amount: -10 },
  { account: "Bob", amount: 5 },
  { account: "Ada", amount: -1 },
];

/** A change to the small cases. */
export type Variation = {
  /** The accounts instead of Ada's and Bob's. */
  readonly accounts?: readonly [string, string];
  /** Multiplies the amounts. */
  readonly factor?: number;
  /** The payments have this distance in the log. With 1, they are all of the same millisecond. */
  readonly distance?: number;
  /** The snapshot is not the first one of n1, and n2 restarts from one of its own. */
  readonly hasMoreSnapshots?: boolean;
  /** With `hasMoreSnapshots`: n2 first applies the remaining payments, and only then restarts and applies them again. */
  readonly restartsLate?: boolean;
};

/** How the second board gets its state. */
export type Start =
  /** It applies all payments. */
  | "empty"
  /** It restores a snapshot that the first board took after some payments. */
  | "snapshot"
  /** The same, but the snapshot is read only after the first board has applied the others. */
  | "late snapshot";

/** Indexes into `payments`, and how many of them are applied before the snapshot. */
export type BankCase = Variation & { readonly places: readonly number[]; readonly before: number };

/** The names of the two accounts. */
export function accountsOf({ accounts = ["Ada", "Bob"] }: Variation): readonly [string, string] {
  return accounts;
}

/** The payments at these indexes of `payments`, in a variation. */
export function paymentsOf(variation: Variation, places: readonly number[]): readonly Payment[] {
  const [first, second] = accountsOf(variation);
  return places
    .flatMap((place) => payments[place] ?? [])
    .map(({ account, amount }) => ({
      account: account === "Ada" ? first : second,
      amount: amount * (variation.factor ?? 1),
    }));
}

/** The log index and the time of the payment that follows `place` others. */
export function contextAt({ distance }: Variation, place: number): { readonly index: number; readonly timeMs: number } {
  const index = 1 + place * (distance ?? 1);
  return { index, timeMs: timeOf(distance === 1 ? 1 : index) };
}

/** A leader can write several entries in the same millisecond. */
function timeOf(index: number): number {
  return Math.ceil(index / 2) * 1_000;
}

/** Example: `Ada deposits 10`. */
export function deedOf({ account, amount }: Payment): string {
  return `${nameOf(account)} ${amount > 0 ? "deposits" : "withdraws"} ${Math.abs(amount)}`;
}

/** Reads the items of a snapshot. */
export type Snapshot = () => readonly Json[];

/** Takes a snapshot, and reads it at once unless it is a late one. */
export function snapshotOf(board: Board, start: Start): Snapshot {
  const snapshot = board.snapshot();
  if (start === "late snapshot") return snapshot;
  const items = snapshot();
  return () => items;
}

/** An account as a sentence names it. */
export function nameOf(account: string): string {
  return /^(Ada|Bob|guest\d+)$/.test(account) ? account : `"${shortened(account, 40)}"`;
}

/** The problem of a machine that is not deterministic, or not fully restored. */
export const differs = "The nodes answer the same payment differently.";

/** A board with the learner's machine. */
export class Board {
  readonly id: string;
  readonly #learner: Learner;
  readonly #machine: Instance;
  readonly #random: () => number;
  latest: MachineResult = { ok: true, value: null };

  constructor(id: string, learner: Learner) {
    const random = createRandom(id);
    this.id = id;
    this.#learner = learner;
    learner.substitutes.clock = "Use timeMs of the context that apply gets.";
    this.#random = () => random.between(0, randomMax) / randomMax;
    this.#machine = this.#run(() => new Caller(learner, id).start("default", [], methods));
  }

  apply(command: Payment, index: number, timeMs = timeOf(index)): MachineResult {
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

  restore(snapshot: Snapshot): void {
    for (const item of snapshot()) this.#run(() => this.#machine.call("restore", [item], ignoreResult));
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
export class Bank {
  readonly #balances = new Map<string, number>();
  readonly #receipts = new Set<string>();

  /** What is wrong with a board's answer to a payment, or `null`. */
  problemOf(payment: Payment, { id, latest }: Board): string | null {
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

  balanceOf(account: string): string {
    return String(this.#balances.get(account) ?? 0);
  }

  /** What is wrong with a board's answers to `query`, or `null`. */
  wrongBalanceOn(board: Board, accounts: readonly string[]): string | null {
    for (const account of accounts) {
      const [shown, right] = [board.balanceOf(account), this.balanceOf(account)];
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

/** An answer in words. Two answers are the same if these are. */
export function textOf(result: MachineResult): string {
  if (!result.ok) return `refused, ${JSON.stringify(result.error)}`;
  if (typeof result.value !== "object" || result.value === null) return valueText(result.value);
  return Object.entries(result.value)
    .map(([name, value]) => `${name} ${JSON.stringify(value)}`)
    .join(", ");
}
