import type { Handlers, Node } from "adrift-raft/node";

/** Runs when the phone starts. Returns a handler for each message. */
export function phone(node: Node): Handlers {
  // The numbers of the orders that still wait for "thanks".
  const open = new Set(node.saved as number[] | null);

  function sendOrder(number: number) {
    if (!open.has(number)) return;
    node.send("shop", { type: "order", number });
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
  let total = 0;
  return {
    /** An order has arrived. */
    order({ number }) {
      total += 1;
    },
    /** How many pizzas the shop makes. */
    read: () => ({ total }),
  };
}
