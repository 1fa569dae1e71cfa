import { expect, test } from "vitest";
import * as z from "zod";
import { safetyWords } from "../file/promises.ts";
import { experimentFile } from "../file/schema.ts";
import { targetWords } from "../file/target.ts";
import type { Fields } from "./service.ts";
import { services, workloadKinds } from "./services.ts";

const fields: Fields = {
  duration: z.string(),
  flag: z.boolean(),
  wholeNumber: () => z.int(),
  oneOf: (words) => z.literal(words),
};

test("no two services share a kind of workload, a key, a promise or a target", () => {
  const lists = [
    services.flatMap(({ workloads }) => Object.keys(workloads)),
    services.flatMap((service) => Object.keys(service.workloadKeys(fields))),
    services.flatMap(({ targets }) => Object.keys(targets)),
    safetyWords,
  ];
  for (const words of lists) expect(words).toEqual([...new Set(words)]);
});

test.each([...workloadKinds])("the workload %s names only keys, promises and targets that exist", (_, kind) => {
  expect(Object.keys(experimentFile.shape.workload.unwrap().shape)).toEqual(expect.arrayContaining([...kind.keys]));
  expect(safetyWords).toEqual(expect.arrayContaining([...kind.expect]));
  expect(targetWords).toEqual(expect.arrayContaining([...kind.targets]));
});
