import { expect, test } from "vitest";
import { simpleConfiguration } from "../index.ts";
import { Cluster } from "./cluster.ts";

test("given an assertion on a member that fails, then the message shows the fields that differ", () => {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b", "c"]) });
  cluster.elect("a");
  expect(() => expect(cluster.member("a")).toMatchObject({ role: "follower", term: 1 })).toThrow(
    expect.objectContaining({ actual: expect.objectContaining({ role: "leader", term: 1 }) }),
  );
});
