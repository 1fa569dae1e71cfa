// fails: restarts, hint: phone-forgets
import type { Handlers, Node } from "adrift-raft/node";

/** One timer repeats all open orders. */
export function phone(node: Node): Handlers {
  type State = { open: number[]; ticking: boolean };
  let { open, ticking } = (node.saved as State | null) ?? { open: [] as number[], ticking: false };
  const save = () => node.save({ open, ticking });

  function tick() {
    for (const number of open) node.send("shop", { type: "order", number });
    if (open.length > 0) {
      node.after(100, tick);
    } else {
      ticking = false;
      save();
    }
  }
  if (open.length > 0) tick();

  return {
    tap({ number }) {
      open = [...open, number];
      if (!ticking) node.after(100, tick);
      ticking = true;
      save();
      node.send("shop", { type: "order", number });
    },
    thanks({ number }) {
      open = open.filter((each) => each !== number);
      save();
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
