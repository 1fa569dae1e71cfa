// fails: atomic, hint: 1
import type { Copies, Node, Register } from "adrift-raft/labs";

export default function register(node: Node, { newest, store }: Copies): Register {
  return {
    write(value, then) {
      newest(({ number }) => store({ number: number + 1, writer: node.id, value }, then));
    },
    read(then) {
      newest((copy) => {
        store(copy, () => {});
        then(copy.value);
      });
    },
  };
}
