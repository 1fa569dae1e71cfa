import type { Handlers, Node } from "adrift-raft/node";

/** Only the oldest open order is sent, so the shop needs only the greatest number that it has counted. */
export function phone(node: Node): Handlers {
  const open = () => (node.saved ?? []) as number[];
  const sendOldest = () => {
    if (open().length > 0) node.send("shop", { type: "order", number: open()[0] });
    node.after(50, sendOldest);
  };
  sendOldest();
  return {
    tap: ({ number }) => node.save([...open(), number]),
    thanks: ({ number }) => node.save(open().filter((each) => each !== number)),
  };
}

export function shop(node: Node): Handlers {
  const state = () => (node.saved ?? { latest: 0, total: 0 }) as { latest: number; total: number };
  return {
    order({ number }) {
      if (number > state().latest) node.save({ latest: number, total: state().total + 1 });
      node.send("phone", { type: "thanks", number });
    },
    read: () => ({ total: state().total }),
  };
}
