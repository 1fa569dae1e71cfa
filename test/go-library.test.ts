import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "./documents.ts";
import { goLibraryPath, joinGoLibrary } from "./go-library.ts";

test("the library for Go is joined from its parts; `node test/write-documents.ts` does that", () => {
  expect(readFileSync(join(root, goLibraryPath), "utf8")).toBe(joinGoLibrary());
});
