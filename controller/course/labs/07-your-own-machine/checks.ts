/** Checks for a state machine: boards that apply the same commands must end in the same state, even via a snapshot. */

import { count, grouped, listed, shortened } from "../../../base/words.ts";
import { type FigureEvent, pictured } from "../../../experiment/report/figure.ts";
import type { Check, Sentence } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { problemOfRun } from "../../scenes/caller.ts";
import { caseCheck, type Finding, findingOf } from "../../scenes/cases.ts";
import { type LongCase, sizesUpTo, withLongCases } from "../../scenes/long-case.ts";
import type { Learner } from "../../script/learner.ts";
import {
  accountsOf,
  Bank,
  type BankCase,
  Board,
  contextAt,
  deedOf,
  differs,
  nameOf,
  type Payment,
  payments,
  paymentsOf,
  type Snapshot,
  type Start,
  snapshotOf,
  textOf,
  type Variation,
} from "./bank.ts";
import { bankPlay, bankRules } from "./bank-rules.ts";

const paymentsMax = 4;
const answerLengthMax = 200;
const restoring = "n1 takes a snapshot, and n2 starts with it.";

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

/** Creates the check of a bank whose second board gets its state as `start` specifies. */
export function machineCheck(start: Start): Check {
  const small: Check = {
    ...caseCheck({
      noun: "run",
      list: () => casesOf(start),
      run: (learner, each) => runCase(learner, start, each),
      found: (nth, { places }) => `${count(places.length, "payment")}, found in the ${nth} run`,
      summary: (counted) => `holds in all ${counted} with up to ${paymentsMax} payments`,
    }),
    playing: {
      usual: bankPlay(start, { places: [0, 2, 3], before: start === "empty" ? 0 : 2 }),
      rulesOf: (learner, { given }) => bankRules(learner, start, given as Variation),
    },
  };
  const further = start === "empty" ? [similarAccounts, manyPayments] : [inexactAmounts(start)];
  return withLongCases(small, [manyAccounts(start), ...further]);
}

/** All short lists of payments, then a few in each variation, with the snapshot at every place. */
function casesOf(start: Start): readonly BankCase[] {
  const lists: (readonly number[])[] = payments.map((_, place) => [place]);
  for (const list of lists) if (list.length < paymentsMax) lists.push(...payments.map((_, place) => [...list, place]));
  const varied = [[0], [2, 0, 3], [0, 1, 0, 2]].flatMap((places) => variations.map((each) => ({ ...each, places })));
  const short = start === "empty" ? [] : lists.filter(({ length }) => length < paymentsMax);
  const restarting = short.map((places) => ({ places, hasMoreSnapshots: true, restartsLate: true }));
  return [...lists.map((places) => ({ places })), ...varied, ...restarting].flatMap((each) =>
    Array.from({ length: start === "empty" ? 1 : each.places.length + 1 }, (_, before) => ({ ...each, before })),
  );
}

/** So many payments that receipts of six digits, drawn from a hash or a seeded generator, repeat. */
const manyPayments = depositsInTurn(["Ada"], 11_000);

/** Receipts repeat if they join a name and a count or an index without a separator: "11" and 11, but also "111" and 1. */
const similarAccounts = depositsInTurn(["111", "11", "1"], 400);

function depositsInTurn(accounts: readonly string[], deposits: number): LongCase {
  const [names, order] = [listed(accounts.map(nameOf)), accounts.length === 1 ? "in a row" : "in turn"];
  const storyOf = (applied: number) => [`A deposit of 10 goes to ${names}, ${count(applied, "time")} ${order}.`];
  return {
    sizes: [deposits],
    run(learner) {
      const paid = Array.from({ length: deposits }, (_, at) => ({
        account: accounts[at % accounts.length] ?? "",
        amount: 10,
      }));
      return runLong(learner, "empty", paid, deposits, new Bank(), storyOf);
    },
  };
}

/** Floats round such sums, and a bank may round in any way. So n2 only has to answer as n1 does when the account is emptied. */
function inexactAmounts(start: Start): LongCase {
  const cents = [1, 10, 20, 30, 70, 1_999];
  const all = cents.flatMap((one) =>
    [...cents, ...cents.map((each) => -each)].map((other) => [one, other, -one - other]),
  );
  const lists = all.filter(([, , rest = 0]) => rest < 0);
  return {
    sizes: [...lists.keys()],
    run(learner, place) {
      const paid = (lists[place] ?? []).map((amount) => ({ account: "Ada", amount: amount / 100 }));
      const story = [...paid.slice(0, 2).map((payment) => `${deedOf(payment)}.`), restoring];
      return runLong(learner, start, paid, 2, null, () => story);
    },
  };
}

/** More accounts and receipts than a bank or a snapshot with a bound keeps. Each account gets two deposits. */
function manyAccounts(start: Start): LongCase {
  return {
    sizes: sizesUpTo(1_100),
    run(learner, size) {
      const paid = Array.from({ length: 2 * size }, (_, at) => ({ account: `guest${(at % size) + 1}`, amount: 10 }));
      return runLong(learner, start, paid, start === "empty" ? 0 : size, new Bank(), () => [
        `${count(size, "person", "people")} deposit 10 each, in accounts of their own.`,
        ...(start === "empty" ? [] : [restoring]),
        "They all deposit 10 again.",
      ]);
    },
  };
}

/**
 * n1 applies all payments, and must answer as `bank` does. n2 must answer those from the index `before` on as n1 did.
 *
 * @param storyOf summarises the run up to this number of payments
 */
function runLong(
  learner: Learner,
  start: Start,
  paid: readonly Payment[],
  before: number,
  bank: Bank | null,
  storyOf: (applied: number) => readonly string[],
): Finding | null {
  const [first, second] = [new Board("n1", learner), new Board("n2", learner)];
  const answers: string[] = [];
  let snapshot: Snapshot = () => [];
  for (const [place, payment] of paid.entries()) {
    if (place === before && start !== "empty") snapshot = snapshotOf(first, start);
    answers.push(textOf(first.apply(payment, place + 1)));
    const problem = bank?.problemOf(payment, first) ?? null;
    if (problem !== null) return findingOf(problem, storyOf(place + 1));
  }
  const meanwhile = start === "late snapshot" ? ["n1 takes another snapshot, before n2 has read the first one."] : [];
  if (meanwhile.length > 0) first.snapshot();
  second.restore(snapshot);
  for (const [place, payment] of [...paid.entries()].slice(before)) {
    const answer = textOf(second.apply(payment, place + 1));
    if (answer === answers[place]) continue;
    const last = `${deedOf(payment)}. n1 answers: ${answers[place]}. n2 answers: ${answer}.`;
    return findingOf(differs, [...storyOf(paid.length), ...meanwhile, last]);
  }
  return null;
}

/** Two boards apply the same payments. */
function runCase(learner: Learner, start: Start, given: BankCase): Finding | null {
  beat();
  learner.journal.clear();
  const { places, before, distance, hasMoreSnapshots, restartsLate } = given;
  const [accounts, paid] = [accountsOf(given), paymentsOf(given, places)];
  const ids = ["n1", "n2"];
  const events: FigureEvent[] = [];
  const story: Sentence[] = [];
  const bank = new Bank();

  function note(text: string): void {
    story.push({ text, place: null });
  }

  /** Applies a payment on a board, and returns the board's answer. */
  function apply(board: Board, payment: Payment, place: number): string {
    const { index, timeMs } = contextAt(given, place);
    const answer = textOf(board.apply(payment, index, timeMs));
    const shown = shortened(answer, answerLengthMax);
    events.push({ node: board.id, mark: "●", text: board.latest.ok ? shown : "refused" });
    const where = distance === undefined ? "" : `, in entry ${grouped(index)}`;
    note(`${deedOf(payment)}${where}. ${board.id} answers: ${shown}.`);
    return answer;
  }

  function execute(): string | null {
    const first = new Board("n1", learner);
    let second = new Board("n2", learner);
    const answers: string[] = [];
    const catchesUp = (board: Board) => paid.every((each, at) => at < before || apply(board, each, at) === answers[at]);
    let snapshot: Snapshot = () => [];
    for (const [place, payment] of [...paid, null].entries()) {
      if (start !== "empty" && (place === before || (hasMoreSnapshots && place < before))) {
        snapshot = snapshotOf(first, place === before ? start : "snapshot");
        events.push({ node: "n1", mark: "●", text: "snapshot" });
        note("n1 takes a snapshot.");
      }
      if (payment === null) break;
      answers.push(apply(first, payment, place));
      const problem = bank.problemOf(payment, first) ?? bank.wrongBalanceOn(first, accounts);
      if (problem !== null) return problem;
      if (start === "empty" && apply(second, payment, place) !== answers[place]) return differs;
    }
    if (start !== "empty") {
      second.restore(snapshot);
      events.push({ node: "n2", mark: "▶", text: "snapshot" });
      note("n2 starts with this snapshot.");
      if (hasMoreSnapshots) {
        const own = snapshotOf(second, start);
        note("n2 takes a snapshot of its own.");
        if (restartsLate && !catchesUp(second)) return differs;
        second = new Board("n2", learner);
        second.restore(own);
        note("n2 restarts with it.");
      }
      if (!catchesUp(second)) return differs;
    }
    const different = accounts.find((account) => first.balanceOf(account) !== second.balanceOf(account));
    if (different === undefined) return null;
    const [one, other] = [first.balanceOf(different), second.balanceOf(different)];
    return `On n1, ${nameOf(different)} has ${one}. On n2, ${nameOf(different)} has ${other}.`;
  }

  const problem = problemOfRun({ story }, execute);
  if (problem === null) return null;
  const play = learner.tracedLines && bankPlay(start, given);
  return { problem, ...pictured({ kind: "events", nodes: ids, events }), story, play };
}
