import type { Copies, Node, Register } from "adrift-raft/labs";

/**
 * A value that clients of all nodes read and write. There is no leader.
 */
export default function register(
  node: Node,
  { newest, store }: Copies,
): Register {
  let latest: string | null = null;
  return {
    write(value, then) {
      latest = value;
      newest(({ number }) =>
        store({ number: number + 1, writer: node.id, value }, then),
      );
    },
    read(then) {
      then(latest);
    },
  };
}
