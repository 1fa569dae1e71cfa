import { describe, expect, test } from "vitest";
import { TestCluster } from "../cluster.fixture.ts";

const large = Array.from({ length: 100_000 }, (_, number) => `${number} \x00\xff`.padEnd(20)).join("");

/** A cluster in which the log takes `entries.left` further entries of the cache. */
function slowCluster(settings = {}) {
  const cluster = new TestCluster({ mode: "majority", ...settings });
  // Without `behindMs`, the format of the state shows whether it has an upload.
  cluster.omittedFields = ["behindMs"];
  const [client, other] = [cluster.connect(), cluster.connect()];
  client.call("SET k old");
  const entries = { left: Number.POSITIVE_INFINITY };
  cluster.intercept = ({ type, machine }) => type !== "command" || machine !== "cache" || --entries.left >= 0;
  return { cluster, client, other, entries };
}

const loggedBytes = (cluster) => cluster.log.join("").length;

describe("given a large value", () => {
  test("then a later write of another client is acknowledged while it is being logged", () => {
    const { cluster, client, other, entries } = slowCluster();
    entries.left = 0;
    client.send(["SET", "k", large], "STRLEN k");
    other.send("SET small 1", "GET k");
    entries.left = 3;
    cluster.pass(400);
    expect([client.replies.length, other.replies.length, other.replies[1]]).toEqual([1, 2, "old"]);
    entries.left = Number.POSITIVE_INFINITY;
    cluster.pass(1_000);
    expect(client.replies[2]).toBe(large.length);
    expect(cluster.cache.item(0, "k").value === large).toBe(true);
    expect(cluster.cache.stateFormat()).toBe(3);
  });

  test.each([
    [[["SET", "n", large]], "GET n", large],
    [[["APPEND", "n", large]], "GET n", large],
    [[["HSET", "h", "f", large]], "HGET h f", large],
    [["MULTI", ["SET", "m", `${large}!`], ["SET", "n", large], "EXEC"], "GET n", large],
  ])("then the log has it once, and the next leader serves it (%#)", (commands, read, expected) => {
    const { cluster, client } = slowCluster();
    client.call(...commands);
    expect(loggedBytes(cluster)).toBeLessThan(1.4 * commands.flat().join("").length);
    cluster.a.isCut = true;
    cluster.pass(5_000);
    expect(cluster.connect(cluster.b).call(read) === expected).toBe(true);
  });

  test("when a board gets a snapshot in the middle of it, then that board has the whole value", () => {
    const { cluster, client, entries } = slowCluster();
    cluster.c.isCut = true;
    entries.left = 5;
    client.send(["SET", "k", large]);
    expect(cluster.cache.stateFormat()).toBe(4);
    cluster.healBySnapshot(cluster.c);
    entries.left = Number.POSITIVE_INFINITY;
    cluster.pass(1_000);
    expect(cluster.c.machines.machines.get("cache").item(0, "k").value === large).toBe(true);
  });

  test.each([
    ["its client leaves", ({ client }) => client.reset()],
    ["the leader is lost", ({ cluster }) => Object.assign(cluster.a, { isCut: true })],
  ])("when %s in the middle of it, then nothing of it remains, and the next one is whole", (_, interrupt) => {
    const scene = slowCluster();
    const { cluster, client, entries } = scene;
    entries.left = 5;
    client.send(["SET", "k", large]);
    interrupt(scene);
    entries.left = Number.POSITIVE_INFINITY;
    cluster.pass(5_000);
    expect([cluster.cache.item(0, "k").value, cluster.cache.stateFormat()]).toEqual(["old", 3]);
    cluster.connect(cluster.b).call(["SET", "k", `next ${large}`]);
    expect(cluster.cache.item(0, "k").value === `next ${large}`).toBe(true);
  });
});
