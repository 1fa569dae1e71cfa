// fails: same-machines, hint: 1
import type { Machine } from "adrift-raft/labs";

type Row = { balance: number; count: number };

export default function bank(): Machine {
  const rows = new Map<string, Row>();
  return {
    name: "bank",
    apply(command) {
      const { account, amount } = command as { account: string; amount: number };
      const old = rows.get(account) ?? { balance: 0, count: 0 };
      const [balance, count] = [old.balance + amount, old.count + 1];
      if (balance < 0) return { ok: false, error: "There is too little money in the account." };
      rows.set(account, { balance, count });
      return { ok: true, value: { balance, receipt: account + count } };
    },
    query: (account) => ({ ok: true, value: rows.get(String(account))?.balance ?? 0 }),
    check: () => null,
    snapshot: () => [...rows],
    restore(item) {
      rows.set(...(item as [string, Row]));
    },
  };
}
