import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { ExactNumber } from "../../../device/node/exact-json.ts";
import { judgeByModel } from "../workloads/model-calls.ts";

const request = { type: "GET /keys", method: "GET", path: "/keys/1" };
const usual = { status: 200, body: 1, headers: { etag: '"7"', "set-cookie": ["a=1", "b=2"], "content-length": "1" } };
const withId = (id) => ({ ...usual, headers: { ...usual.headers, "x-id": id } });

/** Judges one call for each response, one after the other. */
function judge(step, responses = [usual], others = {}) {
  const calls = responses.map((response, at) => {
    const times = { invokedAtUs: 2 * at, completedAtUs: 2 * at + 1 };
    return { client: "c1", request, answer: { ...request, type: "http", ...response }, outcome: "ok", ...times };
  });
  return judgeByModel({ initial: null, step, ...others }, calls);
}

const expecting =
  (headers, body = 1) =>
  (state) => ({ state, output: { status: 200, body, headers } });

it.each([
  ["names no header", (state) => ({ state, output: { status: 200, body: 1 } })],
  ["returns the response", (state, _, seen) => ({ state, output: seen })],
  ["spreads the response", (state, _, seen) => ({ state, output: { ...seen, status: 200 } })],
  ["expects the first response again", (state, _, seen) => ({ state: state ?? seen, output: state ?? seen })],
  [
    "compares the response as a whole",
    (state, _, seen) => (isDeepStrictEqual(seen, { status: 200, body: 1 }) ? { state, output: seen } : []),
  ],
])("given a model that %s, then headers do not matter", (_, step) => {
  expect(judge(step, [withId("1"), withId("2")]).verdict).toBe("valid");
});

it.each([
  [{ ETag: '"7"' }],
  [{ "Set-Cookie": ["a=1", "b=2"], "content-length": 1 }],
  [{ etag: undefined, location: null }],
  [undefined],
])("given an output with the headers %j, then only those are compared", (headers) => {
  expect(judge(expecting(headers)).verdict).toBe("valid");
});

it.each([
  [expecting({ ETag: '"8"', "content-length": 1 }), '200 with etag: "7"', '200 with etag: "8"'],
  [expecting({ location: "/keys/1" }), "200 without location", "200 with location: /keys/1"],
  [expecting({ etag: null }), '200 with etag: "7"', "200 without etag"],
  [expecting({ "set-cookie": "a=1" }), '200 with set-cookie: ["a=1","b=2"]', '200 with set-cookie: ["a=1"]'],
  [expecting({ etag: '"8"' }, 2), "200 1", "200 2"],
  [(state, _, seen) => ({ state, output: { ...seen, headers: seen.headers, status: 201 } }), "200 1", "201 1"],
])("an explanation shows a header only if nothing else is wrong (%#)", (step, got, expected) => {
  const { verdict, diagram, deadEnd } = judge(step);
  expect([verdict, deadEnd.got, deadEnd.expected]).toEqual(["invalid", got, [expected]]);
  expect(diagram).toContain(`→ ${got}  expected ${expected}`);
});

it.each([
  ["the response", (seen) => seen],
  ["a copy of the response", (seen) => structuredClone(seen)],
])("given a model that keeps %s in its state, then it finds the headers there", (_, keep) => {
  const step = (state, _, seen) => ({
    state: keep(seen),
    output: { status: 200, body: 1, headers: state ? { "x-id": state.headers["x-id"] } : undefined },
  });
  const verdictOn = (...ids) => judge(step, ids.map(withId)).verdict;
  expect([verdictOn("1", "1"), verdictOn("1", "2")]).toEqual(["valid", "invalid"]);
});

it("given a model that catches errors, and a body with a 64-bit id, then it still sees the headers", () => {
  const step = (state, _, seen) => {
    try {
      return seen.headers.etag === '"7"' ? { state, output: seen } : [];
    } catch {
      return [];
    }
  };
  expect(judge(step, [{ ...usual, body: new ExactNumber("9007199254740993") }]).verdict).toBe("valid");
});

it.each([
  [new Map(), usual, "must be a plain object"],
  [{ etag: true }, usual, 'a wrong value for the header "etag"'],
  [{ etag: "7" }, { status: 200, body: 1 }, "a release that recorded none"],
])("given the headers %o in an output, then the error is the model's", (headers, response, message) => {
  expect(() => judge(expecting(headers), [response])).toThrow(message);
});

it("given a request with headers, then its explanation shows them, except for credentials", () => {
  const asked = { ...request, headers: { "If-Match": '"6"', Authorization: "Bearer secret" } };
  const answer = { ...request, type: "http", ...usual };
  const call = { client: "c1", request: asked, answer, outcome: "ok", invokedAtUs: 0, completedAtUs: 1 };
  const { reason } = judgeByModel({ initial: null, step: expecting(undefined, 2) }, [call]);
  expect(reason).toContain('GET /keys/1 with If-Match: "6" →');
});
