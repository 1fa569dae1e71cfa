import type { Json, Machine } from "adrift-raft/labs";

/**
 * A command: a person deposits money or, if the amount is negative,
 * withdraws it.
 */
type Payment = { account: string; amount: number };

/**
 * A bank. Every node has one, and all of them apply the same payments
 * in the same order.
 */
export default function bank(): Machine {
  const balances = new Map<string, number>();
  return {
    name: "bank",
    apply(command, context) {
      const { account, amount } = command as Payment;
      const balance = (balances.get(account) ?? 0) + amount;
      if (balance < 0) {
        return {
          ok: false,
          error: "There is too little money in the account.",
        };
      }
      balances.set(account, balance);
      const receipt = Math.floor(Math.random() * 1_000_000);
      return { ok: true, value: { balance, receipt } };
    },
    query: (account) => ({
      ok: true,
      value: balances.get(String(account)) ?? 0,
    }),
    check: () => null,

    /** Returns the state as a list of items. */
    snapshot: () => [],
    /** Gets one of these items after the other, in a new machine. */
    restore(item: Json) {},
  };
}
