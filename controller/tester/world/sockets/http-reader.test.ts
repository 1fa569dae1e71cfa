/** The framing of RFC 9112 and RFC 6455, however the bytes are split. */

import { expect, test } from "vitest";
import { HttpReader } from "./http-reader.ts";
import { FrameReader } from "./websocket-frames.ts";

/** The text in two parts at each place from `first` on, and byte by byte from there. */
function splitsOf(text, first = 0) {
  const pairs = Array.from(text.slice(first), (_, at) => [text.slice(0, first + at), text.slice(first + at)]);
  return [...pairs, [text.slice(0, first), ...text.slice(first)]];
}

/** Each message as "status or target: content", with "…" if it is incomplete; and then the bytes that are not HTTP. */
function read(kind, pieces, method = "GET") {
  const reader = new HttpReader(kind, () => method);
  const messages: string[] = [];
  const note = ({ head, isFirst, isLast, content }) => {
    const before = isFirst ? `${head.target || head.status}: ` : messages.pop().slice(0, -1);
    messages.push(`${before}${content}${isLast ? "" : "…"}`);
  };
  const foreign = pieces.map((piece) => reader.read(piece, note)).join("");
  return foreign === "" ? messages : [...messages, { foreign }];
}

const ok = (...headers) => `${["HTTP/1.1 200 OK", ...headers].join("\r\n")}\r\n\r\n`;
const sized = `${ok("content-LENGTH:2 ")}hi`;
const chunked = ok("Transfer-Encoding: chunked");

test.each([
  ["two lengths", `${sized}${ok("Content-Length: 0")}`, ["200: hi", "200: "]],
  [
    "chunks",
    `${chunked}A;x=1\r\n\r\n34567890\r\n01\r\n!\r\n0\r\nSum: 1\r\n\r\n${sized}`,
    ["200: \r\n34567890!", "200: hi"],
  ],
  ["interim responses", `HTTP/1.1 100\r\n\r\nHTTP/1.1 103 Early Hints\r\n\r\n${sized}`, ["100: ", "103: ", "200: hi"]],
  ["204 and 304", "HTTP/1.1 204 \r\n\r\nHTTP/1.1 304 Same\r\nContent-Length: 5\r\n\r\n", ["204: ", "304: "]],
  ["no length", `HTTP/1.0 200 OK\r\n\r\n${sized}`, [`200: ${sized}…`]],
  ["a last coding other than chunked", `${ok("Transfer-Encoding: chunked, gzip")}0\r\n\r\n`, ["200: 0\r\n\r\n…"]],
  ["a truncated body", sized.slice(0, -1), ["200: h…"]],
  ["no last chunk", `${chunked}2\r\nhi\r\n`, ["200: hi…"]],
  ["an upgrade", `HTTP/1.1 101 Go\r\n\r\n${sized}`, ["101: ", { foreign: sized }]],
  ["more bytes than announced", `${sized}!`, ["200: hi", { foreign: "!" }]],
  ["a chunk that is too long", `${chunked}2\r\nhi0\r\n\r\n`, ["200: hi…", { foreign: "0\r\n\r\n" }]],
  ["a malformed chunk size", `${chunked}0 left\r\n\r\n`, ["200: …", { foreign: "0 left\r\n\r\n" }]],
])("every split of responses with %s gives the same messages", (_, text, messages) => {
  for (const pieces of splitsOf(text)) expect(read("responses", pieces)).toEqual(messages);
});

test.each([
  "SSH-2.0-OpenSSH",
  "HTTP/2 200\r\n\r\n",
  "HTTP/1.1 OK\r\n\r\n",
  ok("no colon"),
  ...["NaN", "undefined", "-1", "0x2", "Infinity", ""].map((length) => `${ok(`Content-Length: ${length}`)}hi`),
  `${ok("Content-Length: 2", "Content-Length: 1")}hi`,
  `${ok("Content-Length: 5", "Transfer-Encoding: chunked")}0\r\n\r\n`,
])("no split of %j is a response", (text) => {
  for (const pieces of splitsOf(text)) expect(read("responses", pieces)).toEqual([{ foreign: text }]);
});

test("the response to HEAD has no body", () => {
  expect(read("responses", [ok("Content-Length: 5"), chunked, ok()], "HEAD")).toEqual(["200: ", "200: ", "200: "]);
});

test("a head or a chunk size has at most 256 KiB", () => {
  const long = "x".repeat(256 << 10);
  expect(read("responses", [ok(`Name: ${long}`)])).toEqual([{ foreign: expect.any(String) }]);
  expect(read("responses", [chunked, "1;", long])).toEqual(["200: …", { foreign: expect.any(String) }]);
});

test("every split of requests after the first line gives the same messages", () => {
  const first = "GET /a?b HTTP/1.1\r\n";
  const text = `${first}\r\nPUT /c HTTP/1.1\r\nContent-Length: 2\r\n\r\nhiPOST /d HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n!\r\n0\r\n\r\n`;
  for (const pieces of splitsOf(text, first.length))
    expect(read("requests", pieces)).toEqual(["/a?b: ", "/c: hi", "/d: !"]);
});

test("every split of WebSocket frames gives the same frames", () => {
  const long = "x".repeat(256);
  const masked = "\x81\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58";
  const text = `${masked}\x01\x03Hel\x89\x00\x80\x02lo\x82\x7e\x01\x00${long}\x82\x7f\0\0\0\0\0\0\x01\x00${long}\x88\x00`;
  const frames = [
    "message Hello",
    "message Hel",
    "ping ",
    "message, continued lo",
    `message ${long}`,
    `message ${long}`,
    "close ",
  ];
  for (const pieces of splitsOf(text)) {
    const reader = new FrameReader();
    expect(pieces.flatMap((piece) => reader.read(piece)).map(({ name, payload }) => `${name} ${payload}`)).toEqual(
      frames,
    );
  }
});
