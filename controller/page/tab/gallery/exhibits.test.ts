import { expect, inject, test } from "vitest";
import { builtInExperimentNames, simulatedExperimentNames } from "../../../base/built-in.ts";
import { exhibited, exhibitOf, sourceOf } from "./exhibits.fixture.ts";
import exhibits from "./exhibits.json" with { type: "json" };

const advice = "Run `npm run page:gallery`.";

test("the gallery has each built-in experiment once, as its file is today", () => {
  expect(exhibited.toSorted()).toEqual([...builtInExperimentNames(), ...simulatedExperimentNames()].toSorted());
  const prepared = exhibits.map(({ experiment, source }) => [experiment, source]);
  expect(prepared, advice).toEqual(exhibited.map((name) => [name, sourceOf(name)]));
});

test.each(inject("isThorough") ? exhibited : ["lock-holder-cut"])("the picture of %s shows today's run", (name) => {
  expect(
    exhibits.find(({ experiment }) => experiment === name),
    advice,
  ).toEqual(exhibitOf(name));
});
