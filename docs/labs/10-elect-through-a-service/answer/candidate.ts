import type { Entries } from "adrift-raft/labs";

/**
 * The candidates wait in a queue. Each one watches only the entry
 * before its own, and leads when there is none.
 */
export default function candidate(
  { create, list, watch }: Entries,
  lead: () => void,
) {
  create("candidate-", { ephemeral: true, sequential: true }, (own) => {
    const look = () =>
      list((names) => {
        const previous = names[names.indexOf(own) - 1];
        if (previous === undefined) lead();
        else watch(previous, look);
      });
    look();
  });
}
