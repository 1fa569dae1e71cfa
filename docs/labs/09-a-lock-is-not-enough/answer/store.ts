import type { Node, Store } from "adrift-raft/labs";

/**
 * Refuse every request whose token is lower than one that was here
 * before, and never forget that token.
 */
export default function store({ saved, save }: Node): Store {
  let { balance, newest } = (saved as {
    balance: number;
    newest: number;
  } | null) ?? { balance: 0, newest: 0 };

  function mayAct(token: number): boolean {
    if (token < newest) return false;
    newest = token;
    return true;
  }

  return {
    read(token) {
      if (!mayAct(token)) return false;
      save({ balance, newest });
      return balance;
    },
    write(token, next) {
      if (!mayAct(token)) return false;
      balance = next;
      save({ balance, newest });
      return true;
    },
  };
}
