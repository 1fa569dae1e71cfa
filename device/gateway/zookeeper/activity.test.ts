import { expect, test } from "vitest";
import { encodeRequest } from "./client-codec.ts";
import { TestCluster } from "./cluster.fixture.ts";

test.each([
  ["is applied", 0, {}],
  ["gets no answer", 1, { answersCommands: false }],
])("given a write that %s, then %i reports follow", (_what, reports, conditions) => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  cluster.pass(1_000_000);
  Object.assign(cluster, { queries: 0, ...conditions });
  client.sendBytes(encodeRequest(1, { type: "create", path: "/a" }));
  cluster.pass(250_000);
  expect(cluster.queries).toBe(reports);
});
