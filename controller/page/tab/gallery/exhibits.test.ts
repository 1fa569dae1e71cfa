import { expect, inject, test } from "vitest";
import { builtInExperimentNames, simulatedExperimentNames } from "../../../base/built-in.ts";
import { lineHeadline } from "../frame/line-headline.ts";
import { filmed } from "../rules/failing-runs.fixture.ts";
import { exhibited, exhibitOf, runOf, sourceOf } from "./exhibits.fixture.ts";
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

test.each(["slow-leader", "clock-drift-lease"])(
  "%s opens while two boards lead, and its headline names both",
  (name) => {
    const link = exhibits.find(({ experiment }) => experiment === name)?.link ?? "";
    const nowUs = Math.round(1_000_000 * Number(/at=([\d.]+)/.exec(link)?.[1]));
    const { film } = filmed(runOf(name), nowUs + 100_000);
    const line = film.summary.story.findLast(({ atUs }) => atUs <= nowUs);
    const headlineAt = (atUs: number) => line && lineHeadline(film, line, atUs);
    expect(headlineAt(nowUs)).toMatch(/becomes the leader, in term 3\. pi-1 still believes that it leads\.$/);
    expect(headlineAt(nowUs + 100_000)).toMatch(/in term 3\.$/);
  },
);
