// fails: few-lost, hint: 1
import type { Write } from "adrift-raft/labs";

export function mayAnswer({ key, uncopied }: Write): boolean {
  return key === "visits" || uncopied === 0;
}
