import * as fc from "fast-check";
import { describe, expect, inject, test } from "vitest";
import { bytesOf, textOf } from "./binary.ts";
import { encodeRequest } from "./client.ts";
import { type Request, RequestParser, requestBytesMax, valueBytesMax } from "./request-parser.ts";

const runs = { numRuns: inject("isThorough") ? 5_000 : 150 };

const anyByte = fc.nat(255).map((code) => String.fromCharCode(code));
const anyRequests = fc.array(fc.array(fc.string({ unit: anyByte, maxLength: 14 }), { minLength: 1, maxLength: 4 }));
/** The sizes of the chunks, which are repeated as needed. */
const anySplit = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1 });
const fragment = fc.constantFrom("*1\r\n", "*2\r\n", "$1\r\n", "$0\r\n", "\r\n", ..."*$-01a\r\n \"'\\");
const anyGarbage = fc.string({
  unit: fc.oneof({ arbitrary: fragment, weight: 9 }, anyByte),
  maxLength: 40,
  size: "max",
});

/** The requests in a text, and then how it is malformed, if it is. */
function parse(text: string, sizes: readonly number[] = [text.length]): readonly (Request | string)[] {
  const parser = new RequestParser();
  const bytes = bytesOf(text);
  const results: (Request | string)[] = [];
  for (let at = 0, count = 0; at < bytes.length; count += 1) {
    const chunk = bytes.subarray(at, at + (sizes[count % sizes.length] ?? 1));
    at += chunk.length;
    parser.add(chunk);
    for (let next = parser.next(); next !== null; next = parser.next()) {
      if ("kind" in next) return [...results, next.reply?.text.replace("ERR Protocol error: ", "") ?? "no reply"];
      results.push(next);
    }
  }
  return results;
}

const encoded = (requests: readonly Request[]) => requests.map((request) => textOf(encodeRequest(request))).join("");

describe("any input", () => {
  test("requests arrive unchanged, however their bytes are split", async () => {
    const property = fc.property(anyRequests, anySplit, (requests, sizes) => {
      expect(parse(encoded(requests), sizes)).toEqual(requests);
    });
    await fc.assert(property, runs);
  });

  test("truncated input gives its complete requests, and no error", async () => {
    const property = fc.property(anyRequests, fc.nat(300), anySplit, (requests, length, sizes) => {
      const complete = requests.filter((_, at) => encoded(requests.slice(0, at + 1)).length <= length);
      expect(parse(encoded(requests).slice(0, length), sizes)).toEqual(complete);
    });
    await fc.assert(property, runs);
  });

  test("garbage spares the requests before it, and its result does not depend on the split", async () => {
    const property = fc.property(anyRequests, anyGarbage, anySplit, (requests, garbage, sizes) => {
      const results = parse(encoded(requests) + garbage, sizes);
      expect(results).toEqual([...requests, ...parse(garbage)]);
      expect(results).not.toContainEqual([]);
    });
    await fc.assert(property, runs);
  });

  test("one wrong byte gives the same result in any split", async () => {
    const property = fc.property(anyRequests, fc.nat(), fragment, anySplit, (requests, place, wrong, sizes) => {
      const text = encoded([["GET", "k"], ...requests]);
      const damaged = text.slice(0, place % text.length) + wrong + text.slice((place % text.length) + 1);
      expect(parse(damaged, sizes)).toEqual(parse(damaged));
    });
    await fc.assert(property, runs);
  });

  test("chunks that wait unread keep their order", () => {
    const parser = new RequestParser();
    for (const chunk of ["A\nB", "1", "2\nC"]) parser.add(bytesOf(chunk));
    expect([parser.next(), parser.unreadBytes]).toEqual([["A"], 5]);
    for (const chunk of ["3", "4\n"]) parser.add(bytesOf(chunk));
    expect([parser.next(), parser.next(), parser.next(), parser.unreadBytes]).toEqual([["B12"], ["C34"], null, 0]);
  });
});

describe("inline commands", () => {
  test.each([
    ["  SET \t k  v \r\n", [["SET", "k", "v"]]],
    ["PING\nPING\r\n", [["PING"], ["PING"]]],
    ['ECHO "a b\\n\\x41\\xZ\\"\\\\" ""\n', [["ECHO", 'a b\nAxZ"\\', ""]]],
    ["ECHO 'it\\'s \\n' a\"b c\"\n", [["ECHO", "it's \\n", "ab c"]]],
    ["SET k HTTP/1.1\n", [["SET", "k", "HTTP/1.1"]]],
    ["\r\n\n \r\n*0\r\n*-1\r\n", []],
  ])("%j", (text, requests) => {
    expect(parse(text)).toEqual(requests);
  });

  test("a line may be one long quoted word", () => {
    expect(parse(`"${"\\n".repeat(32_000)}"\n`)).toEqual([["\n".repeat(32_000)]]);
  });
});

describe("malformed input", () => {
  test.each([
    ["*x\r\n", "invalid multibulk length"],
    ["*01\r\n", "invalid multibulk length"],
    ["*2147483648\r\n", "invalid multibulk length"],
    ["*1000000\r\n", "invalid multibulk length"],
    ["*1\r\n$-1\r\n", "invalid bulk length"],
    ["*1\r\n$\r\n", "invalid bulk length"],
    [`*1\r\n$${valueBytesMax + 1}\r\n`, "invalid bulk length"],
    ["*1\r\nPING\r\n", "expected '$', got 'P'"],
    ["*1\r\n\r\n", "expected '$', got ' '"],
    ["*1\r\n$3\r\nPING\r\n", "invalid CRLF in request"],
    ['GET "k\r\n', "unbalanced quotes in request"],
    ["GET 'k'x\r\n", "unbalanced quotes in request"],
    ["GET / HTTP/1.1\r\nHost: x\r\n\r\n", "no reply"],
    ["POST / HTTP/1.1\r\nHost: x\r\n\r\nFLUSHALL\r\n", "no reply"],
    ["host: x\r\n", "no reply"],
  ])("%j: %s", (text, problem) => {
    expect(parse(`PING\r\n${text}`)).toEqual([["PING"], problem]);
  });

  test.each([
    ["", "too big inline request"],
    ["*", "too big mbulk count string"],
    ["*1\r\n$", "too big bulk count string"],
  ])("a line of 64 KiB after %j is refused", (start, problem) => {
    expect(parse(start + "1".repeat(65_536), [1])).toEqual([problem]);
  });

  test("nothing after it is read or kept", () => {
    const parser = new RequestParser();
    parser.add(bytesOf("*x\r\n"));
    const malformed = parser.next();
    parser.add(bytesOf("PING\r\n"));
    expect([parser.next(), parser.unreadBytes]).toEqual([malformed, 0]);
  });

  test("a request holds two of the largest values, and a third is refused before its bytes arrive", () => {
    const parser = new RequestParser();
    const value = new Uint8Array(valueBytesMax);
    for (const header of ["*3", ""]) {
      parser.add(bytesOf(`${header}\r\n$${valueBytesMax}\r\n`));
      parser.add(value);
    }
    expect(parser.next()).toBeNull();
    expect(parser.unfinishedBytes).toBeLessThanOrEqual(requestBytesMax);
    parser.add(bytesOf("\r\n$65536\r\n"));
    expect(parser.next()).toMatchObject({ reply: { text: "ERR Protocol error: invalid bulk length" } });
  });
});
