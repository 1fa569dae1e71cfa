import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { CopyOnWriteMap } from "./copy-on-write-map.ts";

describe("a map with views", () => {
  it("given any changes and views in any order, when the views are read at the end, then each has the state at its creation", async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 200, size: "max" }), (steps) => {
        const map = new CopyOnWriteMap<number>();
        const model = new Map(crowded.slice(20).map((key) => [key, -1]));
        for (const [key, value] of model) map.set(key, value);
        const views: { readonly view: Iterable<readonly [string, number]>; readonly expected: Map<string, number> }[] =
          [];
        for (const [place, { kind, key }] of steps.entries()) {
          if (kind === "view") {
            views.push({ view: map.view(), expected: new Map(model) });
          } else if (kind === "bucket") {
            expect(map.bucket(crowdedPlace)).toEqual(new Map([...model].filter(([each]) => crowded.includes(each))));
          } else if (kind === "delete") {
            expect(map.delete(key)).toBe(model.delete(key));
          } else {
            map.set(key, place);
            model.set(key, place);
          }
          expect([map.size, map.has(key), map.get(key)]).toEqual([model.size, model.has(key), model.get(key)]);
        }
        for (const { view, expected } of views) expect(new Map(view)).toEqual(expected);
      }),
      { numRuns: 60 },
    );
  });

  it("given a view, when every bucket changes, then only a small part of the map is copied", () => {
    const map = new CopyOnWriteMap<number>();
    for (let number = 0; number < 100_000; number += 1) map.set(`key ${number}`, number);
    map.view();
    const copies = vi.spyOn(Map.prototype, Symbol.iterator);
    for (let number = 0; number < 3_000; number += 1) map.set(`key ${33 * number}`, 0);
    const copied = [...copies.mock.contexts];
    copies.mockRestore();
    const keys = copied.reduce((sum: number, each) => sum + (each instanceof Map ? each.size : 0), 0);
    expect(keys).toBeGreaterThan(0);
    expect(keys).toBeLessThan(25_000);
  });

  it("given the same keys added in another order, when both maps are viewed, then the order is the same", () => {
    const keys = Array.from({ length: 5_000 }, (_, number) => `key ${number}`);
    const [forwards, backwards] = [new CopyOnWriteMap<string>(), new CopyOnWriteMap<string>()];
    for (const key of keys) forwards.set(key, key);
    for (const key of keys.toReversed()) backwards.set(key, key);
    expect([...forwards.view()]).toEqual([...backwards.view()]);
  });
});

/** The keys of one bucket, which is large enough to collect its changes in a patch. */
const crowdedPlace = 1_000;
const many = new CopyOnWriteMap<number>();
for (let number = 0; number < 60_000; number += 1) many.set(`key ${number}`, number);
const crowded = [...(many.bucket(crowdedPlace)?.keys() ?? [])];

const anyStep = fc.record({
  kind: fc.constantFrom("set", "set", "set", "set", "set", "delete", "delete", "view", "bucket"),
  key: fc.oneof(
    fc.integer({ min: 0, max: 40 }).map((number) => `k${number}`),
    fc.constantFrom(...crowded),
  ),
});
