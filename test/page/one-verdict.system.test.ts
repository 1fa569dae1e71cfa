import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { startAdrift } from "../../controller/base/adrift-process.fixture.ts";
import { createGlobalObject } from "../../controller/course/judge/realm.ts";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { formatSavedWork } from "../../controller/course/syllabus/saved-work.ts";
import { createRandom } from "../../device/random.ts";
import { lacksBrowser } from "../browser.fixture.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { applied, sampleOf } from "../fuzz/changes.ts";
import { changesOfAnswer } from "../labs/changes.ts";
import { replaceCode } from "./editing.ts";
import { usePage } from "./page.fixture.ts";

const [lease, figure8, votes] = ["8", "6", "5"].map(findLab);
const answerOf = (lab) => readProgram(lab, `answer/${lab.file}`);
/** Browsers get new methods sooner than Node. */
const iteratorMembers = Object.getOwnPropertyNames(createGlobalObject().Iterator).length;

/** Code before the answer to lab 8, and a part of the reason for which it fails; `null` if it passes. */
const additions: readonly (readonly [string, string | null])[] = [
  ["function margin() {}\nfunction margin() {}", "'margin' has already been declared"],
  ["export default 1;\nexport default 2;", "Duplicate export"],
  ["let a = 1; let a = 2;", "'a' has already been declared"],
  ["export { missing };", "'missing' is not defined"],
  ["break;", "outside its loop"],
  ["return;", "outside of function"],
  ["const pattern = /(/;", "Invalid regular expression"],
  ["await 1;", "cannot run in a lab"],
  ["function require() {}", "is reserved"],
  ["namespace Margin { export const ms = 1; }", "A namespace cannot run"],
  ["@sealed class Lease {}", "Unexpected"],
  ['import { readFileSync } from "node:fs"; readFileSync;', "cannot be imported"],
  ["const one = 1; one = 2;", "constant"],
  // A browser has these, and the terminal does not.
  ["clearTimeout(1);", "clearTimeout is not defined"],
  ["name.length;", "name is not defined"],
  ['new Function("return 1")();', "cannot run a string"],
  ["globalThis.navigator.language;", "undefined"],
  [`if (Object.getOwnPropertyNames(Iterator).length !== ${iteratorMembers}) throw 1;`, null],
  // The second must not inherit the method from the first.
  ["Array.prototype.last = function () { return this.at(-1); }; [1].last();", null],
  ["[1].last();", "last is not a function"],
  ["const one = 1; if (one > 1) one = 2;", null],
  ["#!/usr/bin/env node", null],
  ["if (import.meta.main) throw 1;", null],
  ['import type { Types } from "./types.ts"; namespace Only { export type T = 1; }', null],
  ["enum Role { leader } class Lease { constructor(private role = Role.leader) {} #ms?: number; } new Lease();", null],
  ["export const a = 1,\n  [b] = [2]; if (a + b !== 3 || !((() => 1) instanceof Function)) throw 1;", null],
];

describe.skipIf(lacksBrowser)("the page and a teacher's grading", () => {
  const { open } = usePage();

  test("accept and refuse the same sources, for the same reason", async () => {
    const written = additions.map(([code]) => `${code}\n${answerOf(lease)}`);
    const sources = new Map([
      [lease, written],
      [figure8, await changedAnswers(figure8, written.length)],
      [votes, await changedAnswers(votes, written.length)],
    ]);
    const grading = grade(sources);
    const shown = new Map();
    for (const [lab, texts] of sources)
      shown.set(lab, await verdictsOn(await open(`labs.html#${lab.number}/code`), texts));
    const graded = await grading;

    for (const [lab, texts] of sources) {
      for (const [at, { isPassed, problem }] of shown.get(lab).entries()) {
        const { result, reason } = graded[at].labs.find((each) => each.lab === lab.number);
        expect.soft(result, texts[at]).toBe(isPassed ? "passed" : "failed");
        if (!isPassed) expect.soft(wordsOf(reason), texts[at]).toContain(wordsOf(problem));
      }
    }
    for (const [at, [code, reason]] of additions.entries()) {
      const expected = reason === null ? { isPassed: true } : { problem: expect.stringContaining(reason) };
      expect.soft(shown.get(lease)[at], code).toMatchObject(expected);
    }
  });
});

/** Half are mechanical changes that compile. The others lack one token, so most of them do not. */
async function changedAnswers(lab, count: number): Promise<readonly string[]> {
  const text = answerOf(lab);
  const changes = sampleOf(await changesOfAnswer({ path: lab.file, text }), Math.floor(count / 2), 1);
  const tokens = [...text.matchAll(/\w+|[^\w\s]/g)].filter(({ index }) => index > text.indexOf("export function"));
  const random = createRandom(1);
  const cuts = Array.from({ length: count - changes.length }, () => random.pick(tokens));
  return [
    ...changes.map((change) => applied(change).text),
    ...cuts.map(({ 0: token, index }) => text.slice(0, index) + text.slice(index + token.length)),
  ];
}

async function verdictsOn(page: Page, sources: readonly string[]) {
  const verdicts: { isPassed: boolean; problem: string }[] = [];
  for (const source of sources) {
    await page.locator(".right[aria-busy=false]").waitFor();
    // The page would otherwise show the case of the previous source, if that fails too.
    await page.evaluate(() => {
      for (const [key, text] of Object.entries(localStorage))
        if (key.startsWith("adrift lab"))
          localStorage[key] = JSON.stringify({ ...JSON.parse(text), progress: undefined });
    });
    await replaceCode(page, source);
    await page.evaluate("new Promise(requestAnimationFrame)");
    await page.locator(".right[aria-busy=false]").waitFor();
    const isPassed = (await page.locator(".lab-verdict h2").textContent()) === "Passed";
    // Without the link to the line, and the page's advice.
    const problem = await page.locator(".problem").evaluate((element) => {
      const text = element.cloneNode(true);
      for (const extra of text.querySelectorAll("button, small, .explanation")) extra.remove();
      return text.textContent.split("\n")[0];
    });
    verdicts.push({ isPassed, problem });
  }
  return verdicts;
}

/** Grades a class in which each learner has handed in one source of each lab. */
async function grade(sources: Map<object, readonly string[]>) {
  const folder = temporaryFolder();
  mkdirSync(join(folder, "class"));
  for (const at of sources.get(lease).keys()) {
    const name = `learner ${100 + at}`;
    const saved = [...sources].map(([lab, texts]) => [
      lab.name,
      { source: texts[at], prediction: "a", isPassed: true },
    ]);
    const work = formatSavedWork({ name, labs: Object.fromEntries(saved), stories: [] });
    writeFileSync(join(folder, "class", `${name}.json`), work);
  }
  const { out } = await startAdrift(["lab", "--grade", "class", "--json", "--yes"], { cwd: folder }).ended;
  return JSON.parse(out).learners;
}

function wordsOf(text: string): string {
  return text.match(/\w+/g).join(" ");
}
