import type { Copies, Node, Register } from "adrift-raft/labs";

/**
 * A reader gives a majority the copy that it found, before it answers.
 * So every later read finds it, too.
 */
export default function register(
  node: Node,
  { newest, store }: Copies,
): Register {
  return {
    write(value, then) {
      newest(({ number }) =>
        store({ number: number + 1, writer: node.id, value }, then),
      );
    },
    read(then) {
      newest((copy) => store(copy, () => then(copy.value)));
    },
  };
}
