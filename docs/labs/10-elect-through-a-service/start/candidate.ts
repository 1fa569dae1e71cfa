import type { Entries } from "adrift-raft/labs";

/**
 * Runs on each candidate. Only one of them may call `lead`, and the
 * next one only after its death.
 */
export default function candidate(
  { create, list, watch }: Entries,
  lead: () => void,
) {
  list((names) => {
    if (names.includes("leader")) return;
    create("leader", {}, () => lead());
  });
}
