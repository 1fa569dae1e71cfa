import type { Bench } from "adrift-raft/labs";

/**
 * n5 gets an entry of a later term before n1 copies "A" to a majority.
 * So n5 can still win, and replace "A".
 */
export default function schedule(bench: Bench) {
  bench.lead("n1");
  bench.copy("n1", "n2");
  bench.copy("n1", "n3");
  bench.copy("n1", "n4");
  bench.copy("n1", "n5");
  bench.write("n1", "A");
  bench.copy("n1", "n2");
  bench.cut("n1");
  bench.lead("n5");
  bench.heal();
  bench.lead("n1");
  bench.copy("n1", "n2");
  bench.copy("n1", "n3");
  bench.cut("n1");
  bench.lead("n5");
}
