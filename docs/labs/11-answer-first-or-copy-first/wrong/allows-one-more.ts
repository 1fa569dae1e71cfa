// fails: few-lost, hint: counts-itself
import type { Write } from "adrift-raft/labs";

export function mayAnswer({ key, uncopied }: Write): boolean {
  return key === "orders" ? uncopied === 0 : uncopied <= 21;
}
