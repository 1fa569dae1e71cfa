import * as fc from "fast-check";
import { expect, test } from "vitest";
import { painter } from "./paint.ts";
import { asData, createOutputFilter, terminal } from "./terminal.ts";

const filter = createOutputFilter([]);
const anyText = fc.string({ unit: fc.constantFrom(...'a\\"\n\r\t\0\u001b\u007f\u009b\u2028\u202e\u2066\ue000') });

test("our colours and cursor movement pass, and the same sequences in foreign text do not", () => {
  const text = terminal.clearLine + painter(true)("red", "\u001b[31m\r\u001b[2K");
  expect(filter(text)).toBe("\r\u001b[2K\u001b[31m\\u001b[31m\\u000d\\u001b[2K\u001b[39m");
});

test("of foreign text, only line breaks and tabs pass, and JSON keeps its value", async () => {
  await fc.assert(
    fc.property(anyText, (text) => {
      expect(filter(text).replaceAll(/[\n\t]/g, "")).not.toMatch(/[\p{Cc}\p{Zl}\p{Bidi_Control}]/u);
      expect(JSON.parse(filter(JSON.stringify({ text }, null, 2)))).toEqual({ text });
    }),
  );
});

test("stored data is unchanged in a pipe, and escaped on a terminal", async () => {
  const pipe = { write: () => undefined, isTerminal: false, isColoured: false, isClosed: false, columns: 80 };
  await fc.assert(fc.property(anyText, (text) => filter(asData(text, pipe)) === text));
  expect(filter(asData("\u001b[2J", { ...pipe, isTerminal: true }))).toBe("\\u001b[2J");
});

test("a line break in an argument is escaped in any form of its path, and other line breaks stay", () => {
  const withArguments = createOutputFilter(["--keys=../a\nb", "\n", "keys\n"]);
  expect(withArguments("/home/a\nb/ca.pem: no keys\n")).toBe("/home/a\\u000ab/ca.pem: no keys\n");
});
