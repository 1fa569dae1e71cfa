import { expect, test } from "vitest";
import { whyNotOpen } from "./releases.ts";

test.each([
  ["// adrift-label-max 8\n", 8, null],
  ["// adrift-label-max 8\n", 11, /has format 11, .* up to 8/],
  ["without a mark", 1, null],
  ["without a mark", 3, /has format 3/],
])("the program %j and the label %i: %s", (program, label, reason) => {
  expect(whyNotOpen(program, label)).toEqual(reason && expect.stringMatching(reason));
});
