// fails: few-lost, hint: never-answers
import type { Write } from "adrift-raft/labs";

export function mayAnswer({ key, uncopied }: Write): boolean {
  return key === "visits" && uncopied <= 20;
}
