// fails: quick-answers, hint: 1
import type { Write } from "adrift-raft/labs";

export function mayAnswer({ key, uncopied }: Write): boolean {
  return key === "orders" ? uncopied === 0 : uncopied <= 5;
}
