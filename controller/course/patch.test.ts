import { expect, test } from "vitest";
import { applyPatch } from "./patch.ts";

const source = "// title\none\ntwo\nthree\ntwo\n";

test("given changes with removed, added and kept lines, then each is made at its place", () => {
  const patch = "# a comment\n-one\n+$& uno\n\n three\n-two\n";
  expect(applyPatch(source, patch)).toBe("// title\n$& uno\ntwo\nthree\n");
});

test.each([
  ["-two\n", 2],
  ["-tw\n", 0],
])("given the change %j, which fits in %i places, then it is refused", (patch, places) => {
  expect(() => applyPatch(source, patch)).toThrow(`fits in ${places} places`);
});
