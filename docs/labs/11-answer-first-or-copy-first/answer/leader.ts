import type { Write } from "adrift-raft/labs";

/**
 * An order waits for its copy. A visit waits only if too many would be
 * lost with this node.
 */
export function mayAnswer({ key, uncopied }: Write): boolean {
  return key === "orders" ? uncopied === 0 : uncopied <= 20;
}
