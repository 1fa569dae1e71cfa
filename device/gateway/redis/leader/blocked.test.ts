import { expect, test } from "vitest";
import { TestCluster } from "../cluster.fixture.ts";
import { nullArray } from "../resp/index.ts";

/** A cluster in which `a` leads, and a client of `a`. */
function started() {
  const cluster = new TestCluster();
  const client = cluster.connect();
  client.call("DBSIZE");
  cluster.pass(10);
  const waiting = (command: string, board = cluster.a) => {
    const worker = cluster.connect(board);
    worker.send(command);
    cluster.pass(10);
    return worker;
  };
  return { cluster, client, waiting };
}

test("blocked clients get elements in the order of their arrival, before a later command sees them", () => {
  const { cluster, client, waiting } = started();
  const workers = [waiting("BLMOVE q next LEFT LEFT 0"), waiting("BLPOP other q 0", cluster.b), waiting("BRPOP q 0")];
  const last = waiting("BLPOP next 0");
  expect(client.call("RPUSH q 1 2", "EXISTS q next")).toBe(0);
  cluster.pass(10);
  expect([...workers, last].map(({ replies }) => replies)).toEqual([["1"], [["q", "2"]], [], [["next", "1"]]]);
});

test("when a transaction fills two keys that a client waits for, then it pops from the key that it named first", () => {
  const { cluster, client, waiting } = started();
  const worker = waiting("BRPOP urgent later 0");
  client.call("MULTI", "RPUSH later 1", "RPUSH urgent 2", "EXEC");
  cluster.pass(10);
  expect(worker.replies).toEqual([["urgent", "2"]]);
});

test("a wait ends at its timeout, and not for a key of another type or an element that a transaction takes back", () => {
  const { cluster, client, waiting } = started();
  const worker = waiting("BZPOPMIN q 0.5");
  client.call("RPUSH q 1", "DEL q", "MULTI", "ZADD q 1 m", "DEL q", "EXEC");
  cluster.pass(400);
  expect(worker.replies).toEqual([]);
  cluster.pass(200);
  expect(worker.replies).toEqual([nullArray]);
  expect(client.call("MULTI", "BLPOP q 0", "EXEC")).toEqual([nullArray]);
});

test.each(["end", "reset"] as const)("no element is popped for a client after the %s of its connection", (how) => {
  const { cluster, client, waiting } = started();
  for (const board of [cluster.a, cluster.b]) waiting("BLPOP q 0", board)[how]();
  cluster.pass(10);
  expect(client.call("RPUSH q 1", "LLEN q")).toBe(1);
});

test("a leader that is cut off hands out no element; its successor does", () => {
  const { cluster, client, waiting } = started();
  const worker = waiting("BLPOP q 0");
  client.call("RPUSH kept 1");
  cluster.a.isCut = true;
  client.send("LMOVE kept q LEFT LEFT");
  cluster.pass(5_000);
  expect([worker.replies, worker.isClosed]).toEqual([[], true]);
  expect(cluster.connect(cluster.b).call("BLPOP q kept 0")).toEqual(["kept", "1"]);
});

test("a push to a long list logs only its element", () => {
  const { cluster, client } = started();
  client.call(["RPUSH", "q", ...new Array(5_000).fill("element")]);
  client.call("LPUSH q new");
  expect(cluster.log.at(-1)).toMatch(/"changes":\[\["touch",0,"q",null,\d+\],\["splice",0,0,"new"\]\]/);
});

test("given a push and a pop that wait behind a long command, then a blocked client gets the element", () => {
  const { cluster, client, waiting } = started();
  const worker = waiting("BLPOP q 0");
  const [producer, later] = [cluster.connect(), cluster.connect()];
  client.call("MULTI", ...new Array(300).fill("GET k"));
  cluster.stepsPerTurn = 3;
  client.send("EXEC");
  producer.send("RPUSH q job");
  later.send("LPOP q");
  expect(producer.replies).toEqual([]);
  cluster.stepsPerTurn = Number.POSITIVE_INFINITY;
  cluster.pass(100);
  expect([worker.replies, later.replies]).toEqual([[["q", "job"]], [null]]);
});

test("given a long pipeline behind a wait, then the client's end is noticed, and the pipeline dropped", () => {
  const { cluster, client, waiting } = started();
  client.call("RPUSH other 1");
  const worker = waiting("BLPOP q 0", cluster.b);
  worker.send("BLPOP other 0", ...new Array(50).fill(`SET k ${"x".repeat(10_000)}`));
  worker.end();
  cluster.pass(200);
  expect([client.call("RPUSH q 1", "EXISTS q other"), worker.isClosed]).toEqual([2, true]);
});
