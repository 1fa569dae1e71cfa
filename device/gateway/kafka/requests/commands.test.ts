import { expect, test } from "vitest";
import { TestCluster } from "../cluster.fixture.ts";
import { errors } from "../codec/index.ts";

/** Creates a topic through a board that has not sent a command yet. */
function errorOfCreation(prepare: (cluster: TestCluster) => void): number | undefined {
  const cluster = new TestCluster();
  cluster.createTopic("first");
  prepare(cluster);
  const topics = [{ name: "second", partitionCount: 1, replicationFactor: 3 }];
  return cluster.connect(cluster.b).call("createTopics", { topics, timeoutMs: 5_000 }).topics[0]?.error;
}

test("given a command that gets no session and is never sent, then the client may retry", () => {
  const loseRegistrations = (cluster: TestCluster) => {
    cluster.intercept = ({ type }) => type !== "register";
  };
  expect(errorOfCreation(loseRegistrations)).toBe(errors.requestTimedOut);
});

test.each(["The cluster is full.", "Never sent, or so the cluster says."])(
  "given the refusal %j, then the client must not retry",
  (error) => {
    const refuseCommands = (cluster: TestCluster) => {
      const handle = cluster.handle.bind(cluster);
      cluster.handle = (request) =>
        request.type === "command" && request.machine === "topics" ? { kind: "refused", error } : handle(request);
    };
    expect(errorOfCreation(refuseCommands)).toBe(errors.policyViolation);
  },
);
