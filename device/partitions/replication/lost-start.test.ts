import { expect, test } from "vitest";
import { Cluster, type Name, names } from "./cluster.fixture.ts";

/** Four records, each in a segment of its own. Then all boards stop, and these lose their oldest segment. */
function restartWithoutOldest(boards: readonly Name[], minIsr: number): Cluster {
  const cluster = Cluster.withTopic({ segmentBytes: 14, minIsr });
  for (const value of ["w", "x", "y", "z"]) cluster.write("a", value);
  for (const name of names) cluster.stop(name);
  for (const name of boards) {
    const { files } = cluster.disks[name];
    for (const file of [...files.keys()]) if (file.includes(".0000000000000000.")) files.delete(file);
  }
  cluster.recover();
  cluster.run(2_000);
  return cluster;
}

test.each(names.flatMap((name) => [1, 2].map((minIsr) => [name, minIsr] as const)))(
  "when %s has lost its oldest segment with a minimum ISR of %i, then it gets it back",
  (name, minIsr) => {
    const cluster = restartWithoutOldest([name], minIsr);
    expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", { a: "w x y z", b: "w x y z", c: "w x y z" }]);
  },
);

test("when an earlier release has deleted a segment everywhere, then the replicas record that start, once", () => {
  const cluster = restartWithoutOldest(names, 2);
  expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", { a: "x y z", b: "x y z", c: "x y z" }]);
  cluster.warnings.length = 0;
  for (const name of names) cluster.stop(name);
  cluster.recover();
  expect(cluster.warnings).toEqual([]);
});
