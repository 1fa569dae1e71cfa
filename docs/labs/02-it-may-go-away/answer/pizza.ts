import type { Handlers, Node } from "adrift-raft/node";

/** Runs when the phone starts. Returns a handler for each message. */
export function phone(node: Node): Handlers {
  // The numbers of the orders that still wait for "thanks".
  const open = new Set(node.saved as number[] | null);
  for (const number of open) sendOrder(number);

  function sendOrder(number: number) {
    if (!open.has(number)) return;
    node.send("shop", { type: "order", number });
    node.after(100, () => sendOrder(number));
  }

  return {
    /** A person taps on "order". Each order has its own number. */
    tap({ number }) {
      open.add(number);
      node.save([...open]);
      sendOrder(number);
    },
    /** The message { type: "thanks", number } has arrived. */
    thanks({ number }) {
      open.delete(number);
      node.save([...open]);
    },
  };
}

/** Runs when the shop starts. */
export function shop(node: Node): Handlers {
  const orders = new Set(node.saved as number[] | null);
  return {
    /** An order has arrived. */
    order({ number }) {
      orders.add(number);
      node.save([...orders]);
      node.send("phone", { type: "thanks", number });
    },
    /** How many pizzas the shop makes. */
    read: () => ({ total: orders.size }),
  };
}
