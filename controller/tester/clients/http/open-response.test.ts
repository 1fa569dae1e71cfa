import { expect, test } from "vitest";
import { begunResponseType, OpenResponse } from "./open-response.ts";

const eventStream = { "content-type": "text/event-stream; charset=utf-8" };

function open(headers, readEvents?: number, status = 200) {
  const request = { method: "GET", path: "/", ...(readEvents !== undefined && { readEvents }) };
  return new OpenResponse(request, { status, headers: new Map(Object.entries(headers)) });
}

test("a client stops after the events that it wants, wherever the bytes are split", () => {
  const text = ": ping\n\nretry: 5\n\nevent: set\r\nid: 7\r\ndata: \xc3\xa9\r\ndata:b\r\n\r\ndata\n\ndata: more\n\n";
  for (let at = 0; at <= text.length; at += 1) {
    const response = open(eventStream, 2);
    const { body } = response.add(text.slice(0, at)) ?? response.add(text.slice(at));
    expect(body).toEqual([{ event: "set", id: "7", data: "é\nb" }, { data: "" }]);
  }
});

test("with no events to read, the head is the answer", () => {
  expect(open(eventStream, 0).add("")).toMatchObject({ status: 200, body: [], headers: eventStream });
});

test.each([
  ["a stream that ends early", open(eventStream, 3), "data: a\n\ndata: b", [{ data: "a" }]],
  ["a stream of lines", open({ "content-type": "application/x-ndjson" }, 3), "1\n\n2", ["1", "2"]],
  ["an error", open({ "content-type": "application/json" }, 1, 404), '{\n"a":1}', { a: 1 }],
  ["a stream without readEvents", open(eventStream), "data: a\n\n", "data: a\n\n"],
])("given %s, then its end gives the body", (_, response, content, body) => {
  expect([response.add(content), response.end().body]).toEqual([null, body]);
});

test.each([
  ["an event stream", open(eventStream), { answer: { isOpenStream: true } }],
  ["too few events", open({}, 2), { answer: { text: "the stream had 0 of 2 events in time" } }],
  ["any other body", open({ "content-type": "application/json" }), { note: { type: begunResponseType } }],
])("given %s without a length, then the client reports it when it is overdue", (_, response, report) => {
  expect(response.overdue()).toMatchObject(report);
});

test("a body with a length is no stream", () => {
  expect(open({ ...eventStream, "content-length": "9" }).overdue()).toBeNull();
});
