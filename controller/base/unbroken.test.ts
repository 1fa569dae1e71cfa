import { expect, test } from "vitest";
import { unbrokenHtml, wrapUnbroken } from "./unbroken.ts";

const marked = (text: string): string => wrapUnbroken(text, (part) => `[${part}]`).join("");

test.each([
  ["pi-4 follows rack-2-left.", "[pi-4] follows [rack-2-left]."],
  ["after 1.25 s, 300 ms or 1,024 bytes", "after [1.25 s], [300 ms] or [1,024 bytes]"],
  ["5 servers send 3 messages to pi-2 s", "5 servers send 3 messages to [pi-2] s"],
  ["takes-half-for-a-majority is too long for a phone", "takes-half-for-a-majority is too long for a phone"],
])("in %j, names and numbers with units stay on one line", (text, expected) => {
  expect(marked(text)).toBe(expected);
});

test("in HTML, attributes, pictures and blocks of code stay as they are", () => {
  const kept = `<svg><title>pi-1</title><text>pi-2</text></svg><pre>pi-3</pre>`;
  expect(unbrokenHtml(`<p title="pi-1">&quot;pi-4&quot;</p>${kept}`)).toBe(
    `<p title="pi-1">&quot;<no-break>pi-4</no-break>&quot;</p>${kept}`,
  );
});
