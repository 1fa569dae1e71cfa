import type { Node, Store } from "adrift-raft/labs";

export default function store(node: Node): Store {
  const state = () => (node.saved ?? [0, -1]) as [balance: number, highest: number];
  return {
    read(token) {
      const [balance, highest] = state();
      if (token > highest) node.save([balance, token]);
      return balance;
    },
    write(token, next) {
      const isCurrent = token >= state()[1];
      if (isCurrent) node.save([next, token]);
      return isCurrent;
    },
  };
}
