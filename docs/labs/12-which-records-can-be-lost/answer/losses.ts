import type { LogBench, LossTable } from "adrift-raft/labs";

export const table: LossTable = {
  "acks=0": {
    minIsr1: cutLeader,
    minIsr2: cutLeader,
    minIsr3: cutLeader,
  },
  "acks=1": {
    minIsr1: cutLeader,
    minIsr2: cutLeader,
    minIsr3: cutLeader,
  },
  "acks=all": {
    minIsr1: lastReplica,
    minIsr2: "safe",
    minIsr3: "safe",
  },
};

/**
 * n1 accepts a record that it cannot pass on. Another node takes over,
 * and n1 must delete the record.
 */
function cutLeader(bench: LogBench) {
  bench.cut("n1");
  bench.send("A");
  bench.wait();
}

/** When only the leader is in sync, "all" means one disk. */
function lastReplica(bench: LogBench) {
  bench.cut("n2");
  bench.cut("n3");
  bench.wait();
  bench.send("A");
  bench.destroy("n1");
}
