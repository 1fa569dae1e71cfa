// fails: lost, hint: endless

import type { Handlers, Node } from "adrift-raft/node";

export function phone({ send, after }: Node): Handlers {
  const open = new Set<number>();
  const order = (number: number) => {
    if (!open.has(number)) return;
    send("shop", { type: "order", number });
    after(100, () => order(number));
  };
  return {
    tap({ number }) {
      open.add(number);
      order(number);
    },
  };
}

export function shop(_node: Node): Handlers {
  let total = 0;
  return {
    order() {
      total += 1;
    },
    read: () => ({ total }),
  };
}
