import type { Entries } from "adrift-raft/labs";

let ahead: string[] = [];

export default function candidate(service: Entries, lead: () => void) {
  function waitForNext() {
    const name = ahead.pop();
    if (name) service.watch(name, waitForNext);
    else lead();
  }
  service.create("c-", { sequential: true, ephemeral: true }, (mine) => {
    service.list((names) => {
      ahead = names.filter((name) => name < mine);
      waitForNext();
    });
  });
}
