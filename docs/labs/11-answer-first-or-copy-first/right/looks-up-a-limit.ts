import type { Write } from "adrift-raft/labs";

const limits = { visits: 18, orders: 0 };

export function mayAnswer(write: Write): boolean {
  return write.uncopied <= limits[write.key];
}
