import type { Machine } from "adrift-raft/labs";

type Payment = { account: string; amount: number };

/**
 * The receipt is the number of the log entry, which all nodes share.
 * The snapshot is a copy, because it is read later.
 */
export default function bank(): Machine {
  const balances = new Map<string, number>();
  return {
    name: "bank",
    apply(command, { index }) {
      const { account, amount } = command as Payment;
      const balance = (balances.get(account) ?? 0) + amount;
      if (balance < 0) {
        return {
          ok: false,
          error: "There is too little money in the account.",
        };
      }
      balances.set(account, balance);
      const receipt = index;
      return { ok: true, value: { balance, receipt } };
    },
    query: (account) => ({
      ok: true,
      value: balances.get(String(account)) ?? 0,
    }),
    check: () => null,
    snapshot: () => [...balances],
    restore(item) {
      const [account, balance] = item as [string, number];
      balances.set(account, balance);
    },
  };
}
