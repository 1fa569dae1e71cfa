import type { Handlers, Node } from "adrift-raft/node";

// The phone and the shop each have their own.
let numbers: number[] = [];

export function phone(node: Node): Handlers {
  numbers = [...((node.saved ?? []) as number[])];
  const sendFirst = () => {
    if (numbers.length > 0) node.send("shop", { type: "order", number: numbers[0] });
    node.after(200, sendFirst);
  };
  sendFirst();
  return {
    tap({ number }) {
      numbers.push(number);
      node.save(numbers);
    },
    done({ number }) {
      numbers = numbers.filter((each) => each !== number);
    },
  };
}

export function shop(node: Node): Handlers {
  numbers = [...((node.saved ?? []) as number[])];
  return {
    order({ number }) {
      if (!numbers.includes(number)) numbers.push(number);
      node.save(numbers);
      node.send("phone", { type: "done", number });
    },
    read: () => ({ total: numbers.length }),
  };
}
