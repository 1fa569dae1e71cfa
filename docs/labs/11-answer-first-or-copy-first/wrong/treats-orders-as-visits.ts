// fails: no-lost-order, hint: 1
import type { Write } from "adrift-raft/labs";

export function mayAnswer({ uncopied }: Write): boolean {
  return uncopied <= 20;
}
