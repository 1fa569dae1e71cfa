import { expect, test } from "vitest";
import { map } from "../resp/index.ts";
import { TestBoard } from "./board.fixture.ts";

const aborted = "-EXECABORT Transaction discarded because of previous errors.|";

test.each([
  ["MULTI;SET a 1;SELECT 1;GET a;PING;EXEC;GET a", `+OK|${"+QUEUED|".repeat(4)}*4|+OK|+OK|$-1|+PONG|$-1|`],
  ["MULTI;SET a 1;DISCARD;GET a;EXEC", "+OK|+QUEUED|+OK|$-1|-ERR EXEC without MULTI|"],
  ["MULTI;MULTI;EXEC", "+OK|-ERR MULTI calls can not be nested|*0|"],
  ["MULTI;GET;SET a 1;EXEC;GET a", `+OK|-ERR wrong number of arguments for 'get' command|+QUEUED|${aborted}$-1|`],
  ["MULTI;SUBSCRIBE a;EXEC", `+OK|-ERR Command not allowed inside a transaction|${aborted}`],
  ["SELECT 2;SET a 1;MULTI;RESET;GET a", "+OK|+OK|+OK|+RESET|$-1|"],
  [
    "SELECT 16;client|id",
    "-ERR DB index is out of range|-ERR unknown command 'client|id', with args beginning with: |",
  ],
  ["CLIENT SETNAME a;HELLO 4;CLIENT GETNAME", "+OK|-NOPROTO unsupported protocol version|$1|a|"],
  ["CONFIG GET maxmemory* SAVE", "*6|$9|maxmemory|$4|2000|$16|maxmemory-policy|$10|noeviction|$4|save|$0||"],
  ["CONFIG SET a b", "-ERR unknown subcommand 'SET'. This cache has CONFIG GET.|"],
  ["TIME;INFO keyspace", "*2|$10|1800000000|$6|250000|$44|# Keyspace|db1:keys=3,expires=2,avg_ttl=0||"],
  ["COMMAND INFO get x", "*2|*10|$3|get|:2|*1|+readonly|:1|:1|:1|*0|*0|*0|*0|$-1|"],
  ["SUBSCRIBE a;PING;UNSUBSCRIBE;PING", "*3|$9|subscribe|$1|a|:1|*2|$4|pong|$0||*3|$11|unsubscribe|$1|a|:0|+PONG|"],
])("%s", (requests, replies) => {
  const client = new TestBoard().connect();
  expect(client.ask(...requests.split(";"))).toBe(replies);
});

test("watches end with DISCARD, a failed transaction and RESET", () => {
  const board = new TestBoard();
  board.connect().ask("WATCH a", "MULTI", "DISCARD", "WATCH b", "MULTI", "GET", "EXEC", "WATCH c", "RESET");
  expect(board.calls.join()).toBe("watch a,unwatch,watch b,unwatch,watch c,unwatch");
});

test("a message reaches each matching subscription, in the subscriber's version", () => {
  const board = new TestBoard();
  const [old, recent] = [board.connect(), board.connect()];
  old.ask("SUBSCRIBE news");
  recent.ask("HELLO 3", "PSUBSCRIBE n* x*");
  expect(board.connect().ask("PUBLISH news hi")).toBe(":2|");
  expect(old.ask("GET a")).toMatch(/^\*3\|\$7\|message\|\$4\|news\|\$2\|hi\|-ERR Can't execute 'get'/);
  expect(recent.ask("GET a")).toBe(">4|$8|pmessage|$2|n*|$4|news|$2|hi|_|");
});

test("a client lists and closes another", () => {
  const board = new TestBoard();
  const [one, other] = [board.connect(), board.connect()];
  other.ask("CLIENT SETNAME other", "SELECT 3");
  expect(one.ask("CLIENT LIST ID 2")).toMatch(/^\$\d+\|id=2 addr=10.0.0.7:5001 name=other .* db=3 .*\n\|$/);
  expect([one.ask("CLIENT KILL TYPE normal"), one.isClosed, other.isClosed]).toEqual([":1|", false, true]);
});

test("INFO counts blocked clients, and has the port of its board and sizes for people", () => {
  const board = new TestBoard();
  board.holds = { WAIT: true };
  board.connect().ask("WAIT 2 0");
  const lines = board.connect().ask("INFO").split("|");
  const wanted = ["connected_clients:2", "blocked_clients:1", "tcp_port:7002", "used_memory_human:66B"];
  expect(lines).toEqual(expect.arrayContaining([...wanted, "maxmemory_human:1.95K"]));
});

test("Sentinel's queries name the leader's address, unless no leader is in reach", () => {
  const board = new TestBoard();
  const client = board.connect();
  const address = (name: string) => client.ask(`SENTINEL get-master-addr-by-name ${name}`);
  expect([address("mymaster"), address("other")]).toEqual(["*2|$9|127.0.0.1|$4|7002|", "*-1|"]);
  client.ask("HELLO 3");
  expect(client.replies(["SENTINEL", "replicas", "mymaster"])).toEqual([
    [map(["name", "127.0.0.1:7001", "ip", "127.0.0.1", "port", "7001", "runid", "pi-1", "flags", "slave"])],
  ]);
  board.isLeader = false;
  expect(address("mymaster")).toBe("_|");
  expect(client.ask("SENTINEL masters")).toContain("master,s_down");
  expect(client.ask("INFO")).toMatch(/loading:0.*role:slave/);
});
