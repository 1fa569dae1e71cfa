import { expect, test } from "vitest";
import { logText } from "./log-text.ts";

test.each([
  [
    '{"time":"2030","level":"warn","msg":"sync failed","peer":"n1","error":"no route"}',
    'warn sync failed peer=n1 error="no route"',
  ],
  [
    '{"level":30,"pid":7,"hostname":"h","ids":[9007199254740993],"msg":"stored"}',
    "stored level=30 ids=[9007199254740993]",
  ],
  ['{"time":12,"expires":13}', '{"time":12,"expires":13}'],
  ["{ not JSON", "{ not JSON"],
  ["\u001b[31mred\u001b[0m", "red"],
])("the log line %s is shown as %s", (line, shown) => {
  expect(logText(line)).toBe(shown);
});
