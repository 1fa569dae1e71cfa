// fails: quick-answers, hint: always-waits
import type { Write } from "adrift-raft/labs";

export function mayAnswer({ uncopied }: Write): boolean {
  return uncopied === 0;
}
