import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { Cluster } from "./scripted/cluster.ts";

/** A cluster that has just committed a command of this size. */
function afterCommand(bytes: number): Cluster {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b", "c"]), recorded: false });
  cluster.elect("a");
  cluster.propose("a", "x".repeat(bytes));
  cluster.settle();
  return cluster;
}

function rolesAfter(cluster: Cluster, milliseconds: number): readonly string[] {
  for (const id of ["a", "b"]) cluster.advance(id, milliseconds);
  return ["a", "b"].map((id) => cluster.member(id).role);
}

describe("silence after a command", () => {
  test("given a megabyte, then the leader and its followers wait for four election timeouts", () => {
    const cluster = afterCommand(1024 * 1024);
    expect(cluster.raft("b").nextDeadline()).toBe(cluster.board("b").now + 2_400_000);
    expect(rolesAfter(cluster, 2_399)).toEqual(["leader", "follower"]);
    expect(rolesAfter(cluster, 1)).toEqual(["follower", "preCandidate"]);
  });

  test("given less than 256 KiB, then the usual timeouts apply", () => {
    expect(rolesAfter(afterCommand(256 * 1024 - 1), 400)).toEqual(["follower", "preCandidate"]);
  });

  test("given a megabyte, when the leader's process is known to have ended, then a follower does not wait", () => {
    const cluster = afterCommand(1024 * 1024);
    cluster.forgetLeader("b", "a");
    cluster.advance("b", 10);
    expect(cluster.member("b").role).toBe("preCandidate");
  });
});
