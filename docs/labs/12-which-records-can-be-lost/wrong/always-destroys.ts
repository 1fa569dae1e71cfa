// fails: only-cables, hint: destroys
import type { LogBench, LossTable } from "adrift-raft/labs";

export const table: LossTable = {
  "acks=0": { minIsr1: lastReplica, minIsr2: lastReplica, minIsr3: lastReplica },
  "acks=1": { minIsr1: lastReplica, minIsr2: lastReplica, minIsr3: lastReplica },
  "acks=all": { minIsr1: lastReplica, minIsr2: "safe", minIsr3: "safe" },
};

function lastReplica(bench: LogBench) {
  bench.cut("n2");
  bench.cut("n3");
  bench.wait();
  bench.send("A");
  bench.destroy("n1");
}
