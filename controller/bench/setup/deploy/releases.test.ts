import { expect, test } from "vitest";
import { isOutdated, whyNotOpen } from "./releases.ts";

test("only versions before the previous release are outdated", () => {
  const versions = ["0.1.0", "0.6.0", "0.6.12", "0.7.0", "0.7.0+own", "0.7.1", "0.10.0", "1.0.0"];
  expect(versions.filter(isOutdated)).toEqual(["0.1.0", "0.6.0", "0.6.12"]);
});

test.each([
  ["// adrift-label-max 8\n", 8, null],
  ["// adrift-label-max 8\n", 11, /has format 11, .* up to 8/],
  ["without a mark", 1, null],
  ["without a mark", 3, /has format 3/],
])("the program %j and the label %i: %s", (program, label, reason) => {
  expect(whyNotOpen(program, label)).toEqual(reason && expect.stringMatching(reason));
});
