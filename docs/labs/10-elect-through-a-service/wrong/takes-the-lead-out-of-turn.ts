// fails: one-wakes, hint: 1
import type { Entries } from "adrift-raft/labs";

export default function candidate({ create, list, watch }: Entries, lead: () => void) {
  create("c-", { ephemeral: true, sequential: true }, (own) => {
    const waitInQueue = (ifFirst: () => void) =>
      list((names) => {
        const before = names.findLast((name) => name < own);
        if (before === undefined) ifFirst();
        else watch(before, stand);
      });
    const stand = () =>
      create("leader", { ephemeral: true }, (name, isNew) => {
        if (isNew) lead();
        else waitInQueue(() => watch(name, stand));
      });
    waitInQueue(stand);
  });
}
