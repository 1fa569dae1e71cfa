// fails: few-lost, hint: holds-some
import type { Write } from "adrift-raft/labs";

let calls = 0;

export function mayAnswer({ key, uncopied }: Write): boolean {
  if (uncopied === 0) return true;
  calls += 1;
  return key === "visits" && calls % 20 !== 0;
}
