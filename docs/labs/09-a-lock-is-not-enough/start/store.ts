import type { Node, Store } from "adrift-raft/labs";

/**
 * Holds the balance of a shop. Only the client that has the lock should
 * change it.
 */
export default function store(node: Node): Store {
  let balance = 0;
  return {
    read(token) {
      return balance;
    },
    write(token, next) {
      balance = next;
      return true;
    },
  };
}
