import { expect, it } from "vitest";
import { checkModel } from "./check-model.ts";

const get = { type: "GET /keys", method: "GET", path: "/keys/1" };

function explain(input, output, right) {
  const model = { initial: 0, step: (state) => ({ state, output: right }) };
  return checkModel(model, [{ input, output, start: 0, end: 1 }]).diagram;
}

it.each([
  [{ status: 404 }, { status: 200, body: { a: 1 } }, 'GET /keys/1 → 404  expected 200 {"a":1}'],
  [
    { status: 200, body: { status: 1 } },
    { status: 200, body: "a" },
    'GET /keys/1 → 200 {"status":1}  expected 200 "a"',
  ],
])("given the response %j instead of %j, then the picture begins each with its status", (output, right, text) => {
  expect(explain(get, output, right)).toContain(text);
});

it("given a call that is no HTTP request, then a field named status stays a field", () => {
  expect(explain({ type: "get" }, { status: 404 }, { status: 200 })).toContain(
    '{"status":404}  expected {"status":200}',
  );
});
