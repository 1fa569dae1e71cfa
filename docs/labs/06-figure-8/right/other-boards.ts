import type { Bench } from "adrift-raft/labs";

export default function schedule({ lead, write, copy, cut, heal }: Bench) {
  lead("n3");
  for (const id of ["n1", "n2", "n4", "n5"]) copy("n3", id);
  write("n3", "A");
  cut("n3");
  lead("n1");
  cut("n1");
  heal();
  lead("n3");
  for (const id of ["n4", "n5"]) copy("n3", id);
  cut("n3");
  lead("n1");
}
