import type { Handlers, Node } from "adrift-raft/node";

export function phone(node: Node): Handlers {
  const waiting = () => (node.saved ?? []) as number[];
  function attempt(number: number, pauseMs: number) {
    node.send("shop", { type: "order", number });
    node.after(pauseMs, () => waiting().includes(number) && attempt(number, pauseMs * 2));
  }
  for (const number of waiting()) attempt(number, 1000);
  return {
    tap({ number }) {
      node.save([...waiting(), number]);
      attempt(number, 1000);
    },
    ack: ({ number }) => node.save(waiting().filter((each) => each !== number)),
  };
}

export function shop(node: Node): Handlers {
  const seen = () => (node.saved ?? []) as number[];
  return {
    order({ number }, { src }) {
      node.send(src, { type: "ack", number });
      if (!seen().includes(number)) node.save([...seen(), number]);
    },
    read: () => ({ total: seen().length }),
  };
}
