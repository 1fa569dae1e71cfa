import { expect, test } from "vitest";
import { allChecks } from "./checks.ts";
import { grade } from "./grade.ts";
import { readLabs } from "./lab-folders.ts";
import { picturePage } from "./picture-page.ts";

test("given code that delivers markup, then the picture's page shows it as text", () => {
  const code = `exports.default = (node, deliver) => ({ broadcast() { deliver("<img src=x>"); } });`;
  const bundle = { code, map: '{"version":3,"sources":["tell.ts"],"names":[],"mappings":"AAAA"}' };
  const result = grade(allChecks, bundle, ["best-effort"], null);
  const lab = readLabs().find(({ number }) => number === 14);
  if (lab === undefined || "problem" in result || result.failure === null) return expect.unreachable();
  const page = picturePage(lab, result.failure, () => "deliver(…)");
  expect(page).toContain("<svg");
  expect(page).toContain("&lt;img src=x&gt;");
  expect(page).toContain("<code>tell.ts:1 deliver(…)</code>");
  expect(page).not.toContain("<img");
});
