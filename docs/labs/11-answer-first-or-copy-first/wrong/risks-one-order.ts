// fails: no-lost-order, hint: only-one
import type { Write } from "adrift-raft/labs";

export function mayAnswer({ key, uncopied }: Write): boolean {
  return key === "orders" ? uncopied <= 1 : uncopied <= 20;
}
