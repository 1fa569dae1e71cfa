/** Jepsen's model `bank`: transfers keep the total, so every read of all accounts has the same sum. */

import { count } from "../../base/words.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import type { Finding, KeyFinding, Model, ModelOptions } from "./model.ts";
import { answeredReads, neverRead } from "./reads.ts";

const name = "bank";

/** Accounts, and transfers between them. */
export const bank: Model = {
  name,
  fits: (operations) =>
    operations.every(({ f }) => f === "read" || f === "transfer") &&
    operations.some(({ f, result }) => f === "transfer" || (isCollection(result) && !Array.isArray(result))),
  check,
};

function check(operations: readonly JepsenOperation[], options: ModelOptions): KeyFinding {
  const reads = answeredReads(operations, "transfer");
  const [first] = reads;
  if (first === undefined) return { ...neverRead(name), isUnread: true };
  const { totalAmount, allowNegativeBalances = false } = options;
  const opening = balancesOf(first);
  const total = totalAmount ?? sumOf(opening);
  const accounts = new Set([...opening.map(([account]) => account), ...operations.flatMap(accountsOfTransfer)]);
  for (const read of reads) {
    const invalid = (reason: string, ...others: JepsenOperation[]): Finding => {
      return { name, verdict: "invalid", reason: `Anomaly ${reason}`, operations: [...others, read] };
    };
    const balances = balancesOf(read);
    const [stranger] = balances.find(([account]) => !accounts.has(account)) ?? [];
    if (stranger !== undefined) {
      return invalid(`unexpected-key: a read has account ${stranger}, unlike the first read and all transfers.`, first);
    }
    const [empty] = balances.find(([, balance]) => balance === null) ?? [];
    if (empty !== undefined) return invalid(`nil-balance: a read has no balance for account ${empty}.`);
    if (sumOf(balances) !== total) {
      const reason = `wrong-total: the balances of a read add up to ${sumOf(balances)}`;
      if (totalAmount !== undefined) return invalid(`${reason}, but --total-amount is ${total}.`);
      return invalid(`${reason}, but those of the first read to ${total}. Transfers cannot change the total.`, first);
    }
    const [debtor, debt] = balances.find(([, balance]) => balance !== null && balance < 0) ?? [];
    if (debtor !== undefined && !allowNegativeBalances) {
      return invalid(
        `negative-value: account ${debtor} has ${debt}. If that is allowed, add --allow-negative-balances.`,
      );
    }
  }
  const reason = `The balances add up to ${total} in each of ${count(reads.length, "read")}.`;
  return { name, verdict: "valid", reason, operations: [] };
}

type Balance = readonly [account: string, balance: number | null];

/** Older tests read a list, whose places are the accounts. */
function balancesOf(read: JepsenOperation): Balance[] {
  const result = read.result ?? {};
  const problem = "a read of a bank must return a map from accounts to whole numbers below 2^53";
  if (!isCollection(result)) throw new OperationError(read, problem);
  return Object.entries(result).map(([account, balance]: [string, unknown]) => {
    if (balance === null || (typeof balance === "number" && Number.isSafeInteger(balance))) return [account, balance];
    throw new OperationError(read, problem);
  });
}

function sumOf(balances: readonly Balance[]): number {
  return balances.reduce((sum, [, balance]) => sum + (balance ?? 0), 0);
}

function accountsOfTransfer({ f, value }: JepsenOperation): string[] {
  if (f !== "transfer" || !isCollection(value)) return [];
  return Object.entries(value).flatMap(([field, account]) =>
    field === "from" || field === "to" ? String(account) : [],
  );
}

function isCollection(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
