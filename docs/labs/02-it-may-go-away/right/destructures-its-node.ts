import type { Handlers, Node } from "adrift-raft/node";

/**
 * Send each order again until the shop has confirmed it, also after a
 * restart.
 */
export function phone({ saved, save, send, after }: Node): Handlers {
  const open = new Set((saved as number[] | null) ?? []);
  const order = (number: number) => {
    if (!open.has(number)) return;
    send("shop", { type: "order", number });
    after(100, () => order(number));
  };
  for (const number of open) order(number);

  return {
    tap({ number }) {
      open.add(number);
      save([...open]);
      order(number);
    },
    thanks({ number }) {
      open.delete(number);
      save([...open]);
    },
  };
}

/**
 * Count order numbers, not messages, and save them before you confirm.
 */
export function shop({ saved, save, send }: Node): Handlers {
  const orders = new Set((saved as number[] | null) ?? []);
  return {
    order({ number }) {
      orders.add(number);
      save([...orders]);
      send("phone", { type: "thanks", number });
    },
    read: () => ({ total: orders.size }),
  };
}
