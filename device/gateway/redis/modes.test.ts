import { expect, test } from "vitest";
import { TestCluster } from "./cluster.fixture.ts";

test("given a board that starts with another mode, then the boards warn", () => {
  const cluster = new TestCluster();
  cluster.connect().call("SET x 1");
  cluster.pass(100);
  expect(cluster.warnings).toEqual([]);
  cluster.restart(cluster.c, { mode: "best-effort" });
  cluster.pass(100);
  expect(cluster.warnings.filter((warning) => warning.includes("a different mode")).length).toBeGreaterThanOrEqual(3);
});
