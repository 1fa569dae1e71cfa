import { expect, test } from "vitest";
import { numberOf } from "../../device/node/exact-json.ts";
import type { Body } from "../../device/node/message.ts";
import { createRandom } from "../../device/random.ts";
import { createServices } from "./services.ts";

test("given two writes that reach different copies of lww-kv, when the copies have merged, then all reads agree", () => {
  const seeds = Array.from({ length: 50 }, (_, seed) => seed);
  const undecided = seeds.filter((seed) => {
    const store = createServices(createRandom(seed)).get("lww-kv");
    const read = () => JSON.stringify(store?.("n1", { type: "read", key: "x" }));
    store?.("n1", { type: "write", key: "x", value: 1 });
    store?.("n1", { type: "write", key: "x", value: 2 });
    for (let reads = 0; reads < 100; reads += 1) read();
    return new Set(Array.from({ length: 50 }, read)).size > 1;
  });
  expect(undecided).toEqual([]);
});

test("given a client that is behind in seq-kv, then only a request that changes its old state makes it catch up", () => {
  const readsAfter = (request: Body) =>
    new Set(
      Array.from({ length: 50 }, (_, seed) => {
        const store = createServices(createRandom(seed)).get("seq-kv");
        store?.("n1", { type: "write", key: "flag", value: 1 });
        store?.("n1", { type: "write", key: "x", value: 1 });
        store?.("n2", { type: "write", key: "x", value: 2 });
        store?.("n1", request);
        return store?.("n1", { type: "read", key: "x" })["value"];
      }),
    );
  expect(readsAfter({ type: "write", key: "flag", value: 1 })).toEqual(new Set([1, 2]));
  expect(readsAfter({ type: "cas", key: "x", from: 1, to: 1 })).toEqual(new Set([1, 2]));
  expect(readsAfter({ type: "write", key: "flag", value: 2 })).toEqual(new Set([2]));
  expect(readsAfter({ type: "cas", key: "flag", from: 1, to: 2 })).toEqual(new Set([2]));
});

test("a store distinguishes numbers beyond 2^53, and has Maelstrom's texts for errors", () => {
  const store = createServices(createRandom(1)).get("lin-kv");
  const [one, other] = ["9007199254740993", "9007199254740992"].map(numberOf);
  store?.("n1", { type: "write", key: one, value: one });
  expect(store?.("n1", { type: "read", key: other })).toEqual({ type: "error", code: 20, text: "key does not exist" });
  expect(store?.("n1", { type: "cas", key: one, from: other, to: 1 })["text"]).toBe(
    "current value 9007199254740993 is not 9007199254740992",
  );
});
