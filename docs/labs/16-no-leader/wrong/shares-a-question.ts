// fails: majority, hint: 1
import type { Copies, Copy, Node, Register } from "adrift-raft/labs";

export default function register(node: Node, { newest, store }: Copies): Register {
  // A read joins the question that is already under way.
  const waiting: ((copy: Copy) => void)[] = [];
  function ask(then: (copy: Copy) => void): void {
    if (waiting.push(then) > 1) return;
    newest((copy) => {
      for (const each of waiting.splice(0)) each(copy);
    });
  }
  return {
    write(value, then) {
      newest(({ number }) => store({ number: number + 1, writer: node.id, value }, then));
    },
    read(then) {
      ask((copy) => store(copy, () => then(copy.value)));
    },
  };
}
