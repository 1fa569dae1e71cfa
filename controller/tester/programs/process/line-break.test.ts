import { expect, test } from "vitest";
import { messagesIn, missingLineBreak } from "./line-break.ts";

const message = JSON.stringify({ src: "n0", dest: "c1", body: { echo: 'a "}" and a \\' } });

test("messages that share a line are taken apart, but not within a text", () => {
  const braces = JSON.stringify({ src: "n0", dest: "c1", body: { echo: "}{" } });
  expect(messagesIn(`${message}${braces}${message}\r`)).toEqual([message, braces, `${message}\r`]);
  expect(messagesIn(`debug ${braces}`)).toEqual([`debug ${braces}`]);
  expect(messagesIn("\r")).toEqual([]);
});

test.each([
  ["nothing", message],
  ["another message", `${message}${message}`],
  ["an escaped line break", `${message}\\n`],
  ["a carriage return", ` ${message}\r`],
])("a message that is followed by %s lacks its line break", (_rest, output) => {
  expect(missingLineBreak("n0", output)).toContain(`n0 printed ${message} without a line break`);
});

test.each(["", "listening", "{ src: 'n0' }", message.slice(0, -1)])("%j is not a complete message", (output) => {
  expect(missingLineBreak("n0", output)).toBeNull();
});
