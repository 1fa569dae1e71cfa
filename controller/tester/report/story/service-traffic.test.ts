/** Which commands to backing services an explanation shows, and what it points out among them. */

import { describe, expect, test } from "vitest";
import { serviceExchangesOf } from "./service-exchanges.ts";
import { hintsOn } from "./service-hints.ts";
import { serviceTrafficOf } from "./service-traffic.ts";

let lastId = 0;

function flight(atMs: number, by: string, dest: string, body: object, lost: string | null = null) {
  const atUs = atMs * 1_000;
  const arrivedUs = lost === null ? atUs + 100 : null;
  return { kind: "message", atUs, by, message: { src: by, dest, body }, arrivedUs, lost, checksum: "" };
}

/** The flights of a command and its reply, given as `GET a → 1`. The word after the command's name is its subject. */
function exchange(atMs: number, node: string, text: string, { type = "redis", lost = null, ...more } = {}) {
  const [command, reply] = text.split(" → ");
  const body = { type, command, subject: command.split(" ")[1] ?? "", ...more };
  lastId += 1;
  return [
    flight(atMs, node, type, { ...body, msg_id: lastId }),
    flight(atMs + 1, type, node, { ...body, in_reply_to: lastId, reply, isMiss: reply === "nil" }, lost),
  ];
}

describe("the commands that explain a call", () => {
  function post(atMs: number, client: string, path: string, tookMs: number) {
    const request = { type: "POST", method: "POST", path };
    const times = { invokedAtUs: atMs * 1_000, completedAtUs: (atMs + tookMs) * 1_000 };
    const flights = [flight(atMs, client, "n0", request), flight(atMs + tookMs, "n0", client, { status: 200 })];
    return { call: { client, node: "n0", request, answer: null, outcome: "ok", ...times }, flights };
  }

  const [own, other] = [post(100, "c1", "/carts/apples", 100), post(110, "c2", "/carts/pears", 20)];
  const flights = [
    own.flights,
    other.flights,
    exchange(101, "n0", "PING → PONG", { isRoutine: true }),
    ...[101, 120, 140].map((atMs) => exchange(atMs, "n0", `SET apples token-${atMs} NX → nil`)),
    exchange(111, "n0", "INCR pears → 1"),
    exchange(160, "n0", "SET apples token-160 NX → OK"),
    exchange(300, "n0", "DEL apples → 1"),
  ]
    .flat()
    .sort((one, next) => one.atUs - next.atUs);
  const subject = { calls: [own.call], history: [own.call, other.call], faults: [], endUs: 200_000 };
  const shown = (length: "brief" | "detailed") =>
    serviceTrafficOf(flights, subject, length).map((each) => [each.message.command, each.flights[0].repeats?.times]);

  test("have its polling once, and no pings, no data of other calls and nothing after its end", () => {
    expect(shown("brief")).toEqual([
      ["SET apples token-101 NX", 3],
      ["SET apples token-160 NX", undefined],
    ]);
  });

  test("have the data of other calls in the detailed view", () => {
    expect(shown("detailed")).toContainEqual(["INCR pears", undefined]);
  });
});

describe("a hint", () => {
  function hintFor(...exchanges: readonly ReturnType<typeof exchange>[]): string | null {
    const all = serviceExchangesOf(exchanges.flat(), Number.MAX_SAFE_INTEGER);
    return hintsOn(all, all);
  }

  test("names a lock that has expired, but not one that was released, or lost before its time", () => {
    const take = (atMs: number, node: string) => exchange(atMs, node, `SET lock ${node} PX 300 NX → OK`);
    expect(hintFor(take(1_000, "n0"), take(1_400, "n1"))).toBe(
      "n0 set the key lock at 1.00 s for 0.30 s. It had expired when n1 set it at 1.40 s.",
    );
    expect(hintFor(take(1_000, "n0"), exchange(1_100, "n0", "DEL lock → 1"), take(1_400, "n1"))).toBeNull();
    expect(hintFor(take(1_000, "n0"), take(1_200, "n1"))).toBeNull();
  });

  test("names a session that has ended, but not an ephemeral node that was deleted", () => {
    const type = "zookeeper";
    const lead = (atMs: number, node: string) => exchange(atMs, node, "create /leader (ephemeral) → /leader", { type });
    expect(hintFor(lead(0, "n0"), lead(9_000, "n1"))).toContain("session had ended when n1 created it at 9.00 s");
    expect(hintFor(lead(0, "n0"), exchange(10, "n0", "delete /leader → ok", { type }), lead(9_000, "n1"))).toBeNull();
  });

  test("names a command that was sent again after its reply was lost, unless it only reads", () => {
    const twice = (command: string, lost: string | null) =>
      hintFor(exchange(0, "n0", `${command} → 1`, { lost }), exchange(50, "n0", `${command} → 2`));
    expect(twice("INCR a", "dead receiver")).toBeNull();
    expect(twice("INCR a", "reset")).toContain("redis executed “INCR a” at 0.00 s, but n0 never got the reply");
    expect([twice("INCR a", null), twice("GET a", "reset")]).toEqual([null, null]);
  });

  test("names a record that was delivered again after a new assignment, but not one that two groups read", () => {
    const type = "kafka";
    const fetch = (atMs: number, node: string) => exchange(atMs, node, "fetch orders → orders[0] offset 5", { type });
    const assign = exchange(100, "n1", "syncGroup billing → assigned orders[0]", { type });
    expect(hintFor(fetch(0, "n0"), assign, fetch(200, "n1"))).toContain("to n0 at 0.00 s, and again to n1 at 0.20 s");
    expect(hintFor(fetch(0, "n0"), fetch(200, "n1"))).toBeNull();
  });
});
