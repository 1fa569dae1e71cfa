import { expect, test } from "vitest";
import { withoutSecrets, withoutValues } from "./redaction.ts";

test.each([
  '{"msg":"stays","topic":"hidden","happening":{"command":{"value":"hidden"}}}',
  '{"msg":"stays","reason":"Unexpected token \'x\', \\"{\\"a\\":\\"hidden\\"}\\" is not valid JSON"}',
  'stays {"msg":"torn","value":"hidden',
  "Error: the board's text stays, but not 'hidden'",
  "stays mqtt://anna:hidden@broker",
  "stays password=hidden",
  "stays\n-----BEGIN PRIVATE KEY-----\nhidden\n-----END PRIVATE KEY-----",
])("a report has only the harmless part of %j", (line) => {
  const shown = withoutSecrets(withoutValues(line), []);
  expect(shown).toContain("stays");
  expect(shown).not.toContain("hidden");
});
