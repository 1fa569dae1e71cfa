import { expect, test } from "vitest";
import { reportClosing } from "../../gateway/closing.ts";
import { Warnings } from "./warnings.ts";

test("a flood of closed connections hides no other cause, and the status shows the latest for a minute", () => {
  let nowUs = 0;
  const causes: string[] = [];
  const warnings = new Warnings(
    (_, { cause }) => causes.push(cause),
    () => nowUs,
  );
  const host = { warn: warnings.warn.bind(warnings, "redis") };
  for (let count = 0; count < 200; count += 1)
    reportClosing(host, { address: `10.0.0.${count}` }, "malformed", `${count}`);
  reportClosing(host, { address: "10.0.0.1" }, "tooMany", "a detail");
  expect(causes).toEqual(["malformed", "tooMany"]);
  expect(warnings.status).toEqual({ closed: { protocol: "redis", cause: "tooMany" } });
  nowUs = 60_000_000;
  expect(warnings.status).toEqual({});
});
