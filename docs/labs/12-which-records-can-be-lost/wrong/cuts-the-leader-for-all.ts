// fails: acks-all, hint: no-answer
import type { LogBench, LossTable } from "adrift-raft/labs";

export const table: LossTable = {
  "acks=0": { minIsr1: cutLeader, minIsr2: cutLeader, minIsr3: cutLeader },
  "acks=1": { minIsr1: cutLeader, minIsr2: cutLeader, minIsr3: cutLeader },
  "acks=all": { minIsr1: cutLeader, minIsr2: "safe", minIsr3: "safe" },
};

function cutLeader(bench: LogBench) {
  bench.cut("n1");
  bench.send("A");
  bench.wait();
}
