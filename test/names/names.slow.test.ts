import { afterAll, describe, expect, test } from "vitest";
import { root } from "../documents.ts";
import { releasedNames } from "./released.ts";
import { publicNames } from "./roots.ts";
import { missingNames } from "./tree.ts";
import { Types } from "./types.ts";

const types = new Types(root);
afterAll(() => types.close());
const names = await publicNames(types);

describe("public names", () => {
  test("every name of a release still exists (otherwise: keep it, as an adapter at the edge)", () => {
    expect(missingNames(releasedNames(), names)).toEqual([]);
  });

  test("a listed name that does not exist is reported with its path", () => {
    const list = { "adrift > plan": ["--json", "--gone"], "JSON of plan > hears > []": ["gone"], gone: ["too"] };
    expect(missingNames(list, names)).toEqual([
      "adrift > plan > --gone",
      "JSON of plan > hears > [] > gone",
      "gone > too",
    ]);
  });
});
