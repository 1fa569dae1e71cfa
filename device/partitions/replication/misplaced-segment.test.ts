import { expect, test } from "vitest";
import { Cluster, type Name, names } from "./cluster.fixture.ts";

/** Four records, each in a segment of its own. Then all boards stop, and on these the file of `y` is replaced by that of `z`. */
function restartWithGap(boards: readonly Name[]): Cluster {
  const cluster = Cluster.withTopic({ segmentBytes: 14 });
  for (const value of ["w", "x", "y", "z"]) cluster.write("a", value);
  for (const name of names) cluster.stop(name);
  for (const name of boards) {
    const { files } = cluster.disks[name];
    const [third, index, fourth] = [...files.keys()].filter((file) => /\.0{15}[23]\./.test(file)).sort();
    files.set(third, files.get(fourth));
    for (const file of [index, fourth]) files.delete(file);
  }
  cluster.recover();
  cluster.run(2_000);
  return cluster;
}

test.each(names)("when the newest segment of %s has the content of a later one, then it fetches the rest", (name) => {
  const cluster = restartWithGap([name]);
  expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", { a: "w x y z", b: "w x y z", c: "w x y z" }]);
});

test("when an earlier release has copied a gap to all replicas, then the records after it stay", () => {
  const cluster = restartWithGap(names);
  expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", { a: "w x z", b: "w x z", c: "w x z" }]);
});
