import type { LogBench, LossTable } from "adrift-raft/labs";

export const table: LossTable = {
  "acks=0": { minIsr1: secondLeader, minIsr2: secondLeader, minIsr3: firstLeader },
  "acks=1": { minIsr1: firstLeader, minIsr2: firstLeader, minIsr3: firstLeader },
  "acks=all": { minIsr1: shrink, minIsr2: "safe", minIsr3: "safe" },
};

function firstLeader(bench: LogBench) {
  bench.send("A");
  bench.cut("n1");
  bench.send("B");
  bench.send("C");
  bench.wait();
  bench.heal();
}

function secondLeader(bench: LogBench) {
  bench.cut("n1");
  bench.wait();
  bench.heal();
  bench.wait();
  bench.cut("n2");
  bench.send("A");
  bench.wait();
}

function shrink(bench: LogBench) {
  bench.cut("n1");
  bench.wait();
  bench.cut("n3");
  bench.send("A");
  bench.wait();
  bench.destroy("n2");
}
