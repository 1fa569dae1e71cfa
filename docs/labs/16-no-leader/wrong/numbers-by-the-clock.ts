// fails: majority, hint: old-number
import type { Copies, Node, Register } from "adrift-raft/labs";

export default function register(node: Node, { newest, store }: Copies): Register {
  return {
    write(value, then) {
      store({ number: node.nowMs, writer: node.id, value }, then);
    },
    read(then) {
      newest((copy) => store(copy, () => then(copy.value)));
    },
  };
}
