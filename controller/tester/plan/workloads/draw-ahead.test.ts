import { expect, test, vi } from "vitest";
import { DrawAhead, type DrawContext } from "./draw-ahead.ts";

/** The field `value` of the first 200 requests, and how often the time limit was started for them. */
function drawMany(generate: (context: DrawContext) => number) {
  const withTimeLimit = vi.fn((work: () => void) => work());
  const ahead = new DrawAhead((context) => ({ type: "add", value: generate(context) }), withTimeLimit);
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  const values = Array.from({ length: 200 }, (_, index) => ahead.requestAt(index)?.["value"]);
  clock.mockRestore();
  return { values, limits: withTimeLimit.mock.calls.length };
}

const upTo = (end: number) => Array.from({ length: 200 }, (_, index) => (index < end ? index : undefined));

test("a generator that reads only the index gives the same requests, under few time limits", () => {
  expect(drawMany(({ index }) => index)).toEqual({ values: upTo(200), limits: 4 });
});

test.each<[string, (context: DrawContext) => number]>([
  ["reads the client", ({ client }) => client],
  ["reads the calls", ({ calls }) => calls.length],
  ["copies its argument", (context) => ({ ...context }).index],
  ["throws", () => JSON.parse("{")],
  [
    "catches the refusal",
    (context) => {
      try {
        return context.client;
      } catch {
        return 0;
      }
    },
  ],
])("when a generator first %s, then that request and all later ones are left to the caller", (_, late) => {
  expect(drawMany((context) => (context.index < 70 ? context.index : late(context)))).toEqual({
    values: upTo(70),
    limits: 2,
  });
});
