import { expect, test } from "vitest";
import { pathOf } from "../../../../course/syllabus/course.ts";
import { readCourse } from "../../../../course/syllabus/read-course.ts";
import { FilmSearch } from "../../../stories/scene.ts";
import { embedded } from "../../../stories/stories.fixture.ts";
import { usualAddress } from "../../address.ts";
import { findRun } from "../../found-run.ts";
import { filmed } from "../../rules/failing-runs.fixture.ts";
import { exercisePlans } from "./plans.ts";
import { solutions } from "./solutions.fixture.ts";

const names = pathOf(readCourse()).flatMap(({ address }) => /^#try\/(.+)/.exec(address)?.[1] ?? []);

test.each(names.filter((name) => name !== "overlap" && name in exercisePlans))(
  "each goal of %s is open until the learner acts",
  (name) => {
    const { goals, speed = 62_500, ...plan } = exercisePlans[name];
    let { run } = findRun({ ...usualAddress, ...plan.run }, embedded);
    let now = new FilmSearch(filmed(run, plan.atUs), plan.atUs);
    for (const [place, { isReached, choices }] of goals.entries()) {
      const atUs = now.nowUs;
      const playOn = () => {
        const branch = filmed(run, atUs + 9 * speed);
        const stepUs = name === "votes" ? 200 : speed / 50;
        return Array.from({ length: (9 * speed) / stepUs }, (_, at) => new FilmSearch(branch, atUs + at * stepUs)).find(
          isReached,
        );
      };
      const clicks = solutions[name][place];
      const choice = choices?.(now).find(({ label }) => label.startsWith(clicks[0]));
      const cables = clicks.map((label) => ({
        name: label.startsWith("Cut") ? "cut" : "heal",
        target: label.slice(-4),
      }));
      const acts = choice === undefined ? cables : [choice.act ?? []].flat();
      expect(isReached(now), `${clicks}`).toBe(false);
      if (acts.length > 0) expect(playOn()?.nowUs, `without ${clicks}`).toBeUndefined();
      run = {
        ...run,
        mutant: choice?.mutant ?? run.mutant,
        acts: [...run.acts, ...acts.map((act) => ({ ...act, atUs }))],
      };
      now = playOn();
      expect(now?.nowUs, `${clicks}`).toBeDefined();
    }
  },
);

test("of the overlapping operations, exactly one reaches each goal", () => {
  const { run, atUs, goals } = exercisePlans.overlap;
  const start = new FilmSearch(filmed(findRun({ ...usualAddress, ...run }, embedded).run, 2 * atUs), atUs);
  const bars = start.film.operations.between(atUs, 2 * atUs);
  expect(goals[0].isReached(start)).toBe(false);
  const right = goals.map(({ isReached }) => bars.filter(({ toUs }) => isReached(start.at(toUs))));
  expect(right.map((each) => each.map(({ text }) => text.replaceAll('"', "")))).toEqual(solutions.overlap);
});
