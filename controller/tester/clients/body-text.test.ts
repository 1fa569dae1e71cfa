import { expect, test } from "vitest";
import { bodyText } from "./body-text.ts";

const request = { type: "PUT /keys", method: "PUT", path: "/keys/1", msg_id: 1 };

test.each([
  [{ ...request, body: { a: 1 }, headers: { accept: "*/*" } }, 'PUT /keys/1  {"a":1}'],
  [{ ...request, type: "http", status: 204 }, "PUT /keys/1 → 204"],
  [{ ...request, type: "http", status: 200, body: null }, "PUT /keys/1 → 200  null"],
  [{ ...request, type: "http", status: 200, bytes: 1 }, "PUT /keys/1 → 200  1 byte"],
  [{ ...request, body: "x".repeat(99) }, `PUT /keys/1  "${"x".repeat(25)}…`],
  [{ ...request, type: "call" }, 'call  method: "PUT"  path: "/keys/1"'],
])("%j is shown as %s", (body, text) => {
  expect(bodyText(body, 40)).toBe(text);
});
