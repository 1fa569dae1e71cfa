// fails: fenced-restarts, hint: 1
import type { Store } from "adrift-raft/labs";

let disk = { balance: 0, newest: 0 };

export default function store(): Store {
  let { balance, newest } = disk;

  function mayAct(token: number): boolean {
    if (token < newest) return false;
    newest = token;
    return true;
  }

  return {
    read(token) {
      if (!mayAct(token)) return false;
      disk = { balance, newest };
      return balance;
    },
    write(token, next) {
      if (!mayAct(token)) return false;
      balance = next;
      disk = { balance, newest };
      return true;
    },
  };
}
