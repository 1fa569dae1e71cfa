// fails: one-leader, hint: leads-when-woken
import type { Entries } from "adrift-raft/labs";

export default function candidate({ create, list, watch }: Entries, lead: () => void) {
  list((before) =>
    create("c-", { ephemeral: true, sequential: true }, (own) => {
      const look = () =>
        list((names) => {
          const previous = names[names.indexOf(own) - 1];
          if (previous === undefined) lead();
          else watch(previous, look);
        });
      // A latecomer takes the last entry that it has seen for the leader's.
      const last = before.at(-1);
      if (last === undefined) look();
      else watch(last, lead);
    }),
  );
}
