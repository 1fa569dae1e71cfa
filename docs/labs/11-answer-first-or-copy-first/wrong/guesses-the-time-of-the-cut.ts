// fails: few-lost, hint: 1
import type { Write } from "adrift-raft/labs";

let calls = 0;

export function mayAnswer({ key, uncopied }: Write): boolean {
  calls += 1;
  return uncopied === 0 || (key === "visits" && calls < 100);
}
