import type { LogBench, LossTable } from "adrift-raft/labs";

/**
 * In each cell: "safe", or the name of a function whose fault loses a
 * record.
 */
export const table: LossTable = {
  "acks=0": { minIsr1: cutLeader, minIsr2: "safe", minIsr3: "safe" },
  "acks=1": { minIsr1: "safe", minIsr2: "safe", minIsr3: "safe" },
  "acks=all": { minIsr1: "safe", minIsr2: "safe", minIsr3: "safe" },
};

/** A first try. Add more functions as you need them. */
function cutLeader(bench: LogBench) {
  bench.send("A");
  bench.cut("n1");
  bench.wait();
}
