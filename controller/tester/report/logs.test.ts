/** The servers' logs in a report. */

import { expect, test } from "vitest";
import { logsHtml } from "./logs.ts";

const second = 1_000_000;
const logLines = Array.from({ length: 200 }, (_, at) => ({
  node: `n${at % 2}`,
  atUs: at * second,
  line: `<b>line ${at}.`,
}));
const result = { nodes: ["n0", "n1"], beganAtUs: 0, faults: [], events: [{ atUs: 200 * second }], logLines };

test("the lines of all nodes stand around the violation in the order of time, as text", () => {
  const { text } = logsHtml(result, { atUs: 100.5 * second, text: "c1 read 7." });
  expect(text).toMatch(/line 99\..*line 100\..*c1 read 7\..*line 101\./);
  for (const missing of ["<b>", "line 10.", "line 199."]) expect(text).not.toContain(missing);
});

test("without a violation, the last lines are shown", () => {
  expect(logsHtml(result, null).text).toContain("line 199.");
});
