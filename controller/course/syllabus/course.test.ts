import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readLabs } from "../lab-folders.ts";
import {
  effortOf,
  mainSteps,
  nextStep,
  optionalSteps,
  pathOf,
  stepBeside,
  stepInstead,
  timeOf,
  titleOf,
} from "./course.ts";
import { courseText, textAfterLab } from "./course-text.ts";
import { readCourse } from "./read-course.ts";

const course = readCourse();
const path = pathOf(course);

test("each chapter has something to watch, try, write and read", () => {
  for (const { steps } of course) {
    expect(new Set(steps.map(({ kind }) => kind)).size).toBe(4);
  }
});

test("each chapter ends with its optional steps, which include all reading and an outside source", () => {
  for (const { steps } of course) {
    expect(steps).toEqual([...mainSteps(steps), ...optionalSteps(steps)]);
    expect(mainSteps(steps).map(({ kind }) => kind)).not.toContain("read");
    expect(optionalSteps(steps).some(({ paper }) => paper)).toBe(true);
  }
});

test.each([
  ["try moments", "try overlap", "try next-leader"],
  ["lab 01-two-threads", "watch 1", "try next-leader"],
  ["try next-leader", "try moments", "story split-vote"],
  ["terminal cluster", "terminal real-time", undefined],
])("from %s, Back leads to %s and Next to %s", (id, back, next) => {
  const step = path.find((each) => each.id === id);
  expect([stepBeside(path, step, -1)?.id, stepBeside(path, step, 1)?.id]).toEqual([back, next]);
});

test("the course ends without its optional steps", () => {
  expect(nextStep(path, ({ isOptional }) => (isOptional ? "new" : "passed"))).toBeUndefined();
});

test("each lab is in the course once", () => {
  const labs = path.flatMap(({ lab, title, minutes }) => (lab ? [{ ...lab, title, minutes }] : []));
  expect(readLabs()).toMatchObject(labs.toSorted((one, other) => one.number - other.number));
});

test.each([
  [{}, "story copies"],
  [{ 1: "begun" }, "story copies"],
  [{ "story one-row": "passed", "try moments": "passed", 1: "passed" }, "story copies"],
  [{ "story copies": "passed", 2: "passed" }, "story election"],
  [{ "try moments": "passed", 2: "begun" }, 2],
  [{ "story split-vote": "passed" }, 3],
  [{ "story partial": "passed" }, "try votes"],
  [{ 1: "passed", 14: "begun" }, 14],
  [{ "story copies": "passed", "paper raft": "passed" }, "story election"],
  [{ "story copies": "passed", "terminal cluster": "passed" }, "story election"],
])("after %j, the next step is %s", (states, expected) => {
  const idOf = ({ id, lab }) => lab?.number ?? id;
  expect(idOf(nextStep(path, (step) => states[idOf(step)] ?? "new"))).toBe(expected);
});

test("each step has an id and an address of its own", () => {
  expect(new Set(path.flatMap(({ id, address }) => [id, address])).size).toBe(2 * path.length);
});

test("the terminal sends a new learner to the page, until they have reached the first lab", () => {
  const textAfter = (...passed: string[]) =>
    courseText(course, ({ id }) => (passed.includes(id) ? "passed" : "new"), {
      paint: (_, text) => text,
      columns: 200,
    });
  expect(textAfter()).toMatch(
    /Begin on the page, with "Why copies", .* and "Two generals":\s+.* open\s+Then comes Lab 2.*\s+.* lab 2\n$/,
  );
  const stories = ["story copies", "story election", "story generals"];
  expect(textAfter(...stories)).toContain('with "A leader loses its cable":');
  expect(textAfter(...stories, "try lost-cable")).toContain("Next is Lab 2");
  expect(textAfter("lab 02-it-may-go-away")).toContain("Next is Lab 3");
});

test("the terminal leads past the optional steps, and back from them", () => {
  const text = textAfterLab(course, 2, () => "new", 400);
  expect(text).toMatch(/^Next is Lab 3.*"Slow or dead\?".*"Find the moments"/);
  expect(text).not.toMatch(/Paper|threads|report/);
  expect(textAfterLab(course, 1, () => "new", 400)).toMatch(/^Next is Lab 2/);
});

test("a passed lab leads to the steps before the next one", () => {
  expect(textAfterLab(course, 5, () => "new", 200)).toMatch(
    /^Next is Lab 6: Figure 8\. Before it, the page has "Figure 8".*lab 6\n$/s,
  );
  expect(textAfterLab(course, 20, () => "passed", 200)).toContain("the end");
});

/** A learner who has passed labs 1 to `last`, and no step of another kind. */
function progress(last: number, others = {}) {
  return ({ lab }) => others[lab?.number] ?? (lab?.number <= last ? "passed" : "new");
}
const offeredIn = (text: string) => text.match(/(?<=adrift lab )\d+/g).map(Number);

test.each([
  [6, {}, [19, 7]],
  [6, { 19: "begun" }, [19, 7]],
  [6, { 19: "begun", 7: "begun" }, [7]],
  [6, { 19: "passed" }, [7]],
  [8, { 21: "passed", 22: "passed" }, [9]],
  [6, { 19: "passed", 23: "begun" }, [23, 7]],
  [6, { 19: "passed", 23: "passed" }, [7]],
  [8, {}, [21]],
  [8, { 19: "passed" }, [23, 21]],
  [8, { 19: "passed", 23: "passed" }, [21]],
  [22, {}, [23]],
  [12, {}, [13]],
  [18, {}, [19, 20]],
  [18, { 19: "begun" }, [19, 20]],
  [18, { 20: "begun" }, [20]],
  [19, {}, [20]],
])("after labs 1 to %i and %j, the terminal offers %j", (last, others, expected) => {
  const screen = { paint: (_, text) => text, columns: 100 };
  expect(offeredIn(courseText(course, progress(last, others), screen))).toEqual(expected);
});

test("lab 19, if passed late, leads back to the learner's place", () => {
  expect(offeredIn(textAfterLab(course, 19, progress(12), 100))).toEqual([13]);
});

test("the page goes on with a lab 19 that was begun after lab 18, and has a way around it", () => {
  const next = nextStep(path, progress(18, { 19: "begun" }));
  expect(next.lab.number).toBe(19);
  expect(stepInstead(path, next, progress(6)).id).toBe("story replace");
});

test.each(["guide/syllabus.md", "glossary.md"])("all steps that %s names are in the course", (file) => {
  const text = readFileSync(new URL(`../../../docs/${file}`, import.meta.url), "utf8");
  const addresses = text.match(/(?<=`)(labs\.html)?#[^`]+/g);
  expect(addresses.filter((named) => !path.some(({ address }) => address === named))).toEqual([]);
  for (const [, number, name] of text.matchAll(/\[lab (\d+)\]\([./]*labs\/([^/]+)/gi)) {
    expect(path.map(({ lab }) => lab)).toContainEqual({ number: Number(number), name });
  }
});

test("the guide shows the course; `vitest -u` writes it", async () => {
  const file = "../../../docs/guide/README.md";
  const [introduction] = readFileSync(new URL(file, import.meta.url), "utf8").split("\n## ");
  const rowOf = (step) => {
    const link = step.lab ? `../labs/${step.lab.name}/README.md` : step.guide;
    const { paper, companions = [] } = step;
    const cite = ({ citation, link, sections, question }) => `[${citation}](${link}), ${sections}. ${question}`;
    const named = link ? `[${titleOf(step)}](${link})` : `${step.title}: \`${step.address}\``;
    const more = companions.map((each) => `| more | ${cite(each)} | |\n`).join("");
    return `| ${step.kind} | ${paper ? cite(paper) : named} | ${effortOf(step)} |\n${more}`;
  };
  const chapters = course.map(({ title, question, steps }, at) => {
    const table = `| step | what | time |\n| --- | --- | --- |\n${steps.map(rowOf).join("")}`;
    const time = `This chapter takes about ${timeOf(mainSteps(steps))}.`;
    return `\n## ${at + 1}. ${title}\n\n**${question}** ${time}\n\n${table}`;
  });
  await expect(introduction + chapters.join("")).toMatchFileSnapshot(file);
});
