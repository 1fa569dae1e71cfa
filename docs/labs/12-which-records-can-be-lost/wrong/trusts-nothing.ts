// fails: acks-all, hint: refused
import type { LogBench, LossTable } from "adrift-raft/labs";

export const table: LossTable = {
  "acks=0": { minIsr1: cutLeader, minIsr2: cutLeader, minIsr3: cutLeader },
  "acks=1": { minIsr1: cutLeader, minIsr2: cutLeader, minIsr3: cutLeader },
  "acks=all": { minIsr1: lastReplica, minIsr2: lastReplica, minIsr3: lastReplica },
};

function cutLeader(bench: LogBench) {
  bench.cut("n1");
  bench.send("A");
  bench.wait();
}

function lastReplica(bench: LogBench) {
  bench.cut("n2");
  bench.cut("n3");
  bench.wait();
  bench.send("A");
  bench.destroy("n1");
}
