import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { bundle } from "./bundle.ts";
import { functionOf, loadLearner } from "./learner.ts";

const folder = useTemporaryFolder();

test("given two files with types, then each error has the line of its source", async () => {
  writeFileSync(
    join(folder, "other.ts"),
    "type A = {\n  b: 1;\n};\nexport function fail(): A {\n  throw new Error();\n}\n",
  );
  writeFileSync(
    join(folder, "tell.ts"),
    'import { fail } from "./other.ts";\ninterface B {\n  c: 1;\n}\nexport default (call: string): unknown =>\n  call === "other"\n    ? fail()\n    : (null as unknown as { d: B }).d;\n',
  );
  const script = await bundle(folder, "tell.ts");
  if ("problem" in script) throw new Error(script.problem);
  const learner = loadLearner(script);
  const placeOf = (call: string) => {
    try {
      return functionOf<(call: string) => unknown>(learner, "default")(call);
    } catch (error) {
      return learner.lineOf(error);
    }
  };
  expect([placeOf("other"), placeOf("own")]).toEqual(["other.ts:5", "tell.ts:8"]);
});

test.each([
  ["a thrown string", 'throw "not yet";'],
  ["a thrown object", "for (;;) throw { code: 1 };"],
  ["a stack overflow in a helper", "return fail();"],
])("given %s, then its line is the one at fault", async (_, statement) => {
  writeFileSync(
    join(folder, "fail.ts"),
    `const copy = () => [1].map((each) => each);\nexport function fail() {\n  copy();\n  ${statement}\n}\n`,
  );
  const script = await bundle(folder, "fail.ts");
  if ("problem" in script) throw new Error(script.problem);
  const learner = loadLearner(script);
  const thrown = await Promise.resolve()
    .then(functionOf<() => unknown>(learner, "fail"))
    .catch((error: unknown) => error);
  expect(learner.lineOf(thrown)).toBe("fail.ts:4");
});
