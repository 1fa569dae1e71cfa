import type { Write } from "adrift-raft/labs";

export function mayAnswer({ key, uncopied }: Write): boolean {
  if (uncopied === 0) return true;
  return key === "visits" && uncopied < 16;
}
