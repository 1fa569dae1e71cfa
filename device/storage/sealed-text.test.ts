import { expect, test } from "vitest";
import { sealText, unsealText } from "./sealed-text.ts";

test("given a file that a misdirected write has replaced by another known one, then it is damaged, not of an unknown format", () => {
  expect(unsealText("adrift-boot", sealText("adrift-snapshot", "{}"))).toMatchObject({ kind: "broken" });
});
