import type { Copies, Copy, Node, Register } from "adrift-raft/labs";

/** The copy that this node last gave to a majority. */
let stored: Copy = { number: 0, writer: "", value: null };

export default function register(node: Node, copies: Copies): Register {
  function spread(copy: Copy, then: () => void) {
    if (copy.number === stored.number && copy.writer === stored.writer) return then();
    copies.store(copy, () => {
      stored = copy;
      then();
    });
  }
  return {
    write: (value, then) => copies.newest((old) => spread({ value, writer: node.id, number: old.number + 10 }, then)),
    read: (then) => copies.newest((found) => spread(found, () => then(found.value))),
  };
}
