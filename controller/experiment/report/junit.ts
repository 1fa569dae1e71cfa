/** Verdicts as JUnit's XML, which CI servers read. */

import type { VerdictName } from "../../check/check.ts";
import { type Markup, markup } from "./markup.ts";

/** A promise and its verdict. */
export type JunitCase = { readonly name: string; readonly verdict: VerdictName; readonly reason: string };

/** A run or a history. `output` is the text for a terminal. */
export type JunitSuite = {
  readonly name: string;
  /** Distinguishes its cases from all others of a job, since GitLab shows only the first of equal ones. Default: `name`. */
  readonly className?: string;
  readonly verdict: VerdictName;
  readonly cases: readonly JunitCase[];
  readonly seconds: number;
  readonly output: string;
};

/** XML has no way to write other characters. */
const forbidden = /[^\t\n\r\x20-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;

/** A broken promise is a failure. An undecided one is an error, since a CI server shows skipped tests as a success. */
export function junitXml(given: readonly JunitSuite[]): string {
  const suites = given.map(withOwnVerdict);
  const document = markup`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="adrift" ${counts(suites.flatMap(({ cases }) => cases))}>
${suites.map(suiteXml)}</testsuites>
`;
  return document.text.replaceAll(forbidden, "\ufffd");
}

/** Adds a case if none has the suite's verdict, as after Ctrl-C. */
function withOwnVerdict(suite: JunitSuite): JunitSuite {
  const { verdict, cases } = suite;
  if (cases.some((each) => each.verdict === verdict)) return suite;
  return { ...suite, cases: [...cases, { name: "verdict", verdict, reason: `The verdict is ${verdict}.` }] };
}

function suiteXml({ name, className = name, cases, seconds, output }: JunitSuite): Markup {
  const results = cases.map(({ name: promise, verdict, reason }, at) => {
    const earlier = cases.slice(0, at).filter((each) => each.name === promise).length;
    const title = earlier === 0 ? promise : `${promise} (${earlier + 1})`;
    const tag = verdict === "invalid" ? "failure" : "error";
    const problem =
      verdict === "valid" ? null : markup`<${tag} type="${verdict}" message="${reason}">${output}</${tag}>`;
    return markup`    <testcase classname="${className}" name="${title}" time="0">${problem}</testcase>\n`;
  });
  return markup`  <testsuite name="${name}" ${counts(cases)} skipped="0" time="${seconds.toFixed(3)}">
${results}    <system-out>${output}</system-out>
  </testsuite>
`;
}

function counts(cases: readonly JunitCase[]): Markup {
  const having = (verdict: VerdictName): number => cases.filter((each) => each.verdict === verdict).length;
  return markup`tests="${cases.length}" failures="${having("invalid")}" errors="${having("unknown")}"`;
}
