import { describe, expect, test } from "vitest";
import { numberOf, parseExact, stringifyExact } from "../../../device/node/exact-json.ts";
import { type Body, isRefusal, type Message } from "../../../device/node/index.ts";
import type { WorkloadName } from "../../experiment/programs/workload-names.ts";
import { meshBench } from "../plan/node-bench.ts";
import type { StartHost } from "../programs/host-listener.ts";
import { startDatabase, startLock, startLogs, startText } from "../run/programs.fixture.ts";
import { tryHosts } from "../run/run.fixture.ts";

type Execute = (request: Body) => Body;

/** Changes the answer of a right node. `count` numbers the requests of a type from 1. */
type Change = (answer: Body, request: Body, count: number) => Body | readonly Body[];

const rightNodes = {
  echo: () => (request) => ({ echo: request["echo"] }),
  "unique-ids": () => () => ({}),
  broadcast: () => startList("message", "messages"),
  "g-set": () => startList("element", "value"),
  "g-counter": startCounter,
  kafka: startLogs,
  lock: () => startLock(true),
  text: startText,
  "txn-rw-register": startDatabase,
} satisfies { [Name in WorkloadName]?: () => Execute };

type Name = keyof typeof rightNodes;

describe("valid, as in Maelstrom", () => {
  test.each<[string, Name, Change]>([
    ["a list without a set behind it", "broadcast", (answer) => answer],
    ["a list without a set behind it", "g-set", (answer) => answer],
    ["null for an empty list", "broadcast", once("read", () => ({ messages: null }))],
    ["null for an empty object", "kafka", always("list_committed_offsets", () => ({ offsets: null }))],
    ["null for a log without records", "kafka", once("poll", () => ({ msgs: { 0: null } }))],
    ["-1 for a log without commits", "kafka", always("list_committed_offsets", () => ({ offsets: { 0: -1 } }))],
    ["an element that is listed twice", "g-set", always("read", ({ value }) => ({ value: [...value, ...value] }))],
    [
      "0 for a missing key",
      "txn-rw-register",
      always("txn", ({ txn }) => ({ txn: txn.map(([kind, key, value]: unknown[]) => [kind, key, value ?? 0]) })),
    ],
    ["ids beyond 2^53", "unique-ids", (_answer, _request, count) => ({ id: beyond(count) })],
    ["an add that had an effect despite an unlisted error", "g-set", once("add", () => ({ type: "error", code: 500 }))],
    ["an error without a code", "g-set", once("add", () => ({ type: "error" }))],
    ["other messages to a client", "g-set", (answer) => [{ type: "gossip", in_reply_to: 999 }, answer]],
    [
      "polls that are often empty",
      "kafka",
      (answer, { type }, count) => (type === "poll" && count % 3 > 0 ? { msgs: {} } : answer),
    ],
  ])("%s: %s", async (_what, name, change) => {
    const { verdict, promises } = await tryNode(name, changed(rightNodes[name](), change));
    expect({ verdict, promises }).toMatchObject({ verdict: "valid" });
  });

  test("offsets beyond 2^53, from which clients continue", async () => {
    const execute = startLogs();
    const shifted = (offsets: object = {}) =>
      Object.fromEntries(
        Object.entries(offsets).map(([log, offset]) => [
          log,
          Math.max(0, Number(BigInt(stringifyExact(offset)) - 2n ** 62n)),
        ]),
      );
    const { verdict } = await tryNode("kafka", (request) => {
      if (request.type === "send") return { offset: beyond(execute(request)["offset"]) };
      if (request.type !== "poll") return request.type === "commit_offsets" ? {} : { offsets: {} };
      const lists = Object.entries<[number, unknown][]>(
        execute({ ...request, offsets: shifted(request["offsets"]) })["msgs"],
      );
      return {
        msgs: Object.fromEntries(lists.map(([log, list]) => [log, list.map(([at, record]) => [beyond(at), record])])),
      };
    });
    expect(verdict).toBe("valid");
  });
});

describe("invalid", () => {
  const listing = "list_committed_offsets";
  test.each<[string, Name, Change, RegExp]>([
    ["one missing echo", "echo", once("echo", () => []), /100.0 % must/],
    ["the same large id", "unique-ids", () => ({ id: beyond(1) }), /issued 4611686018427387905 twice/],
    [
      "a count with a fraction",
      "g-counter",
      once("read", () => ({ value: numberOf("3.0") })),
      /3\.0, which must be a whole/,
    ],
    ["a count that is too high for a while", "g-counter", once("read", () => ({ value: 99 })), /reported 99, but/],
    ["an element from the future", "g-set", once("read", () => ({ value: [20] })), /20 before any client added/],
    ["a wrong in_reply_to", "g-set", once("add", () => ({ in_reply_to: 0 })), /Copy "msg_id"/],
    ["a commit that no client made", "kafka", always(listing, () => ({ offsets: { 0: 9 } })), /never sees offset 8/],
    ["a record that was refused", "kafka", once("send", () => ({ type: "error", code: 11 })), /refused it/],
    ["polls that are always empty", "kafka", always("poll", () => ({ msgs: {} })), /in the end no node returns it/],
    ["an invented record", "kafka", once("poll", () => ({ msgs: { 0: [[99, "x"]] } })), /no client sent it/],
    ["an invented value", "lock", once("read", () => ({ value: -1 })), /no client had written/],
    ["an invented letter", "text", once("delete", () => ({ letter: "?" })), /deleted the letter "\?"/],
  ])("%s: %s", async (_what, name, change, reason) => {
    const { promises } = await tryNode(name, changed(rightNodes[name](), change));
    expect(promises.find(({ verdict }) => verdict === "invalid")?.reason).toMatch(reason);
  });

  test("a record that is appended twice", async () => {
    const execute = startLogs();
    const { promises } = await tryNode("kafka", (request) => {
      if (request.type === "send") execute(request);
      return execute(request);
    });
    expect(promises[0]?.reason).toContain("Does a retry append it again?");
  });

  test("an element that was never acknowledged, but returned, and is gone in the end", async () => {
    const change: Change = (answer, { type, element }) => {
      if (element === 0) return { type: "error", code: 13 };
      return type === "read" && answer["value"].length > 20 ? { value: answer["value"].slice(1) } : answer;
    };
    const { promises } = await tryNode("g-set", changed(rightNodes["g-set"](), change));
    expect(promises[0]?.reason).toContain("n0 does not have 0 in the end, although n0 had returned it");
  });
});

test("an extra field gets a remark", async () => {
  const change = always("add", () => ({ element: 1 }));
  const { verdict, promises } = await tryNode("g-set", changed(rightNodes["g-set"](), change));
  expect(verdict).toBe("valid");
  expect(promises[1]?.reason).toContain('Remove the field "element" from "add_ok"');
});

test("all clients have names like Maelstrom's", async () => {
  const { result } = await tryNode("broadcast", rightNodes.broadcast());
  const senders = result.events.flatMap((event) => (event.kind === "message" ? [event.by] : []));
  expect(senders.filter((name) => !/^[cn]\d+$/.test(name))).toEqual([]);
});

/** Runs one node whose messages pass through JSON, like those of a process. */
function tryNode(name: Name, execute: (request: Body) => Body | readonly Body[]) {
  const answersTo = ({ src, dest, body }: Message) =>
    [execute(body)].flat().map((answer) => {
      const line = stringifyExact({
        src: dest,
        dest: src,
        body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...answer },
      });
      return parseExact(line) as Message;
    });
  const start: StartHost = ({ id }, listener) => {
    queueMicrotask(() => listener.onReady(id));
    return {
      turn: ({ message }, done) => done({ messages: message === null ? [] : answersTo(message), wakeMs: null }),
      kill: () => undefined,
    };
  };
  return tryHosts(name, start, { bench: meshBench(1), clientCount: 2, durationUs: 4_000_000 });
}

function changed(execute: Execute, change: Change): (request: Body) => Body | readonly Body[] {
  const counts = new Map<unknown, number>();
  return (request) => {
    const count = (counts.get(request.type) ?? 0) + 1;
    counts.set(request.type, count);
    try {
      return change(execute(request), request, count);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      return error.body;
    }
  };
}

function always(type: string, change: (answer: Body) => Body): Change {
  return (answer, request) => (request.type === type ? change(answer) : answer);
}

function once(type: string, change: () => Body | readonly Body[]): Change {
  return (answer, request, count) => (request.type === type && count === 1 ? change() : answer);
}

function beyond(count: number) {
  return numberOf(String(2n ** 62n + BigInt(count)));
}

function startList(added: string, returned: string): Execute {
  const list: unknown[] = [];
  return (request) => {
    if (added in request) list.push(request[added]);
    return request.type === "read" ? { [returned]: list } : {};
  };
}

function startCounter(): Execute {
  let value = 0;
  return ({ type, delta = 0 }) => {
    value += delta;
    return type === "read" ? { value } : {};
  };
}
