import type { Handlers, Node } from "adrift-raft/node";

/** Sends all open orders each second, even if there are none. */
export function phone(node: Node): Handlers {
  const open = () => (node.saved ?? []) as number[];
  const sendAll = () => {
    node.send("shop", { type: "orders", numbers: open() });
    node.after(1_000, sendAll);
  };
  sendAll();
  return {
    tap: ({ number }) => node.save([...open(), number]),
    thanks({ numbers }) {
      node.save(open().filter((each) => !numbers.includes(each)));
    },
  };
}

export function shop(node: Node): Handlers {
  const seen = new Set((node.saved ?? []) as number[]);
  return {
    orders({ numbers }) {
      for (const number of numbers) seen.add(number);
      if (numbers.length > 0) node.save([...seen]);
      node.send("phone", { type: "thanks", numbers });
    },
    read: () => ({ total: seen.size }),
  };
}
