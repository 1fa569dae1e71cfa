import type { Write } from "adrift-raft/labs";

/**
 * Whether the leader answers a write now. If not, it asks again when
 * more writes are copied.
 */
export function mayAnswer({ key, uncopied }: Write): boolean {
  return true;
}
