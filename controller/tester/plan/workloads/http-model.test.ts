import { expect, test, vi } from "vitest";
import { malformedAnswer, refusedAnswer, resetAnswer } from "../../clients/http/exchange.ts";
import { checkedOutcome, HttpOutcomes, httpMessageOf } from "./http-model.ts";

const request = httpMessageOf({ method: "PUT", path: "/keys/1" });
const response = (status, body) => ({ ...request, type: "http", status, body, in_reply_to: 1 });

test("by default a response below 500 is an answer, a refusal has failed, and all else is unknown", () => {
  const outcomes = new HttpOutcomes(() => undefined);
  const of = (...answers) => new Set(answers.map((answer) => outcomes.outcomeOf(request, answer)));
  expect(of(response(200), response(307), response(499))).toEqual(new Set(["ok"]));
  expect(of(refusedAnswer)).toEqual(new Set(["fail"]));
  expect(of(null, resetAnswer, malformedAnswer, response(500), response(503))).toEqual(new Set(["info"]));
});

test("outcomeOf gets each ending but a refusal", () => {
  const choose = vi.fn(() => "info");
  const answers = [refusedAnswer, null, resetAnswer, response(200, { a: 1 })];
  const outcomes = new HttpOutcomes(choose);
  expect(answers.map((answer) => outcomes.outcomeOf(request, answer))).toEqual(["fail", "info", "info", "info"]);
  const endings = [{ error: "timeout" }, { error: "reset" }, { status: 200, body: { a: 1 } }];
  expect(choose.mock.calls.map(([endingOf, given]) => [endingOf(), given])).toEqual(
    endings.map((ending) => [ending, request]),
  );
});

test("a replay has the changed outcomes without the model file, for the same request and ending only", () => {
  const other = { ...request, path: "/keys/2" };
  const outcomes = new HttpOutcomes((endingOf) => (endingOf().body === "no leader" ? "fail" : undefined));
  for (const each of [request, other]) outcomes.outcomeOf(each, response(503, "no leader"));
  const replay = new HttpOutcomes(() => undefined, JSON.parse(JSON.stringify(outcomes.changesOf([request]))));
  expect(replay.outcomeOf(request, response(503, "no leader"))).toBe("fail");
  expect(replay.outcomeOf(request, response(503, "no quorum"))).toBe("info");
  expect(replay.outcomeOf(other, response(503, "no leader"))).toBe("info");
});

test("a changed outcome depends on the headers only if outcomeOf has read them", () => {
  const busy = (headers) => ({ ...response(503), headers });
  const [retry, other] = [busy({ "retry-after": "1" }), busy({ "x-id": "7" })];
  const replayed = (choose) => {
    const outcomes = new HttpOutcomes(choose);
    outcomes.outcomeOf(request, retry);
    const replay = new HttpOutcomes(() => undefined, outcomes.changesOf([request]));
    return [retry, other].map((answer) => replay.outcomeOf(request, answer));
  };
  expect(replayed((endingOf) => endingOf().headers["retry-after"] && "fail")).toEqual(["fail", "info"]);
  expect(replayed(() => "fail")).toEqual(["fail", "fail"]);
});

test.each([
  ["ok", { error: "timeout" }, '"ok" after a timeout'],
  ["unknown", { status: 200 }, 'returned "unknown". It must return'],
  [null, { status: 200 }, "returned null"],
])("outcomeOf must not return %j after %j", (outcome, ending, message) => {
  expect(() => checkedOutcome(outcome, ending)).toThrow(message);
});

test.each([
  [{ method: "get" }, 'the method "get"'],
  [{ method: "CONNECT" }, 'the method "CONNECT"'],
  [{ path: "keys" }, 'A path begins with "/"'],
  [{ path: "/\ud800" }, "the path"],
  [{ readEvents: true }, "the number of events"],
  [{ readEvents: -1 }, "readEvents: -1"],
  [{ headers: [] }, "not an object"],
  [{ headers: { "Content-Length": "1" } }, "the client sets itself"],
  [{ headers: { "a b": "1" } }, "one word"],
  [{ headers: { a: "1\r\nb: 2" } }, "printable ASCII"],
  [{ headers: { a: 1 } }, "a string"],
])("a request with %j is rejected", (fields, problem) => {
  expect(httpMessageOf({ method: "GET", path: "/", ...fields })).toEqual(expect.stringContaining(problem));
});

test("a request keeps its own fields, and its type omits ids", () => {
  expect(httpMessageOf({ method: "GET", path: "/keys/😀", key: 1 })).toMatchObject({ type: "GET /keys", key: 1 });
  const types = ["/", "/17", "/keys?id=1"].map((path) => httpMessageOf({ method: "GET", path }).type);
  expect(types).toEqual(["GET /", "GET /", "GET /keys"]);
});
