import { expect, test } from "vitest";
import { isTooOld } from "./releases.ts";

test("only versions before the previous release are too old", () => {
  const versions = ["0.1.0", "0.6.0", "0.6.12", "0.7.0", "0.7.0+own", "0.7.1", "0.10.0", "1.0.0", "unbundled"];
  expect(versions.filter((version) => isTooOld({ version }))).toEqual(["0.1.0", "0.6.0", "0.6.12"]);
});
