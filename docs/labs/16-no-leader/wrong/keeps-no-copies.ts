// fails: majority, hint: 1
import type { Register } from "adrift-raft/labs";

let everywhere: string | null = null;

export default function register(): Register {
  return {
    write(value, then) {
      everywhere = value;
      then();
    },
    read: (then) => then(everywhere),
  };
}
