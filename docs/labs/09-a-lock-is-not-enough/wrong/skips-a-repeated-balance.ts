// fails: fenced, hint: 1
import type { Node, Store } from "adrift-raft/labs";

type State = { balance: number; newest: number; written: number[] };

export default function store(node: Node): Store {
  let { balance, newest, written } = (node.saved as State | null) ?? { balance: 0, newest: 0, written: [] as number[] };
  const save = () => node.save({ balance, newest, written });

  function mayAct(token: number) {
    if (token > newest) {
      newest = token;
      written = [];
      save();
    }
    return token === newest;
  }

  return {
    read: (token) => (mayAct(token) ? balance : false),
    write(token, next) {
      if (!mayAct(token)) return false;
      // A late repeat of a write must not undo the writes that followed it.
      if (written.includes(next)) return true;
      written = [...written, next];
      balance = next;
      save();
      return true;
    },
  };
}
