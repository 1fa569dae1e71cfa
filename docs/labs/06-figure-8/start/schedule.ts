import type { Bench } from "adrift-raft/labs";

/**
 * Five nodes, and a Raft that commits each entry as soon as a majority
 * has it. Make it apply "A", then lose it.
 */
export default function schedule(bench: Bench) {
  bench.lead("n1");
  bench.write("n1", "A");
  bench.copy("n1", "n2");
  bench.cut("n1");
  bench.lead("n5");
}
