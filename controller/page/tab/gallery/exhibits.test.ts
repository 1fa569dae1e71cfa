import { expect, inject, test } from "vitest";
import { readyExperimentNames, simulatedExperimentNames } from "../../../base/ready.ts";
import picture from "../start/first-picture.json" with { type: "json" };
import { exhibited, exhibitOf, firstPicture, sourceOf } from "./exhibits.fixture.ts";
import exhibits from "./exhibits.json" with { type: "json" };

const advice = "Run `npm run page:gallery`.";

test("the gallery has each ready experiment once, as its file is today", () => {
  expect(exhibited.toSorted()).toEqual([...readyExperimentNames(), ...simulatedExperimentNames()].toSorted());
  const prepared = exhibits.map(({ experiment, source }) => [experiment, source]);
  expect(prepared, advice).toEqual(exhibited.map((name) => [name, sourceOf(name)]));
});

test("the first screen shows today's run, in which a cut leader is replaced and returns as a follower", () => {
  expect(picture, advice).toEqual(firstPicture());
  const roles = picture.sketch.boards.map(({ spans }) => spans.map(({ role, term }) => `${role} ${term}`).join(", "));
  expect(roles).toContain("leader 1, stale 1, follower 1, follower 2");
  expect(roles).toContain("follower 1, follower 2, leader 2");
});

test.each(inject("isThorough") ? exhibited : ["lock-holder-cut"])("the picture of %s shows today's run", (name) => {
  expect(
    exhibits.find(({ experiment }) => experiment === name),
    advice,
  ).toEqual(exhibitOf(name));
});
