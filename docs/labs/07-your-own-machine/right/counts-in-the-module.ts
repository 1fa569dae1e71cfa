import type { Machine } from "adrift-raft/labs";

const accounts: Record<string, number> = {};
let receipts = 0;

export default function bank(): Machine {
  return {
    name: "bank",
    apply(command) {
      const { account, amount } = command as { account: string; amount: number };
      const old = accounts[account] ?? 0;
      if (-amount > old) return { ok: false, error: "no money" };
      accounts[account] = old + amount;
      receipts++;
      return { ok: true, value: { receipt: `R-${receipts}`, balance: old + amount } };
    },
    query: (account) => ({ ok: true, value: accounts[account as string] ?? 0 }),
    check: () => null,
    snapshot: () => [{ accounts: { ...accounts }, receipts }],
    restore(item) {
      const state = item as { accounts: Record<string, number>; receipts: number };
      Object.assign(accounts, state.accounts);
      receipts = state.receipts;
    },
  };
}
