import { describe, expect, inject, test } from "vitest";
import { grade } from "../../course/grade.ts";
import { allChecks, type CheckName } from "../../course/labs/checks.ts";
import { traceOf } from "../../course/scenes/tracing.ts";
import { translate } from "../../course/script/translate.ts";

/** For each kind of check: a program that runs `BODY` in its second line, and the step in which that happens first. */
const programs = [
  ["lease-ends", "\nexport function leaseUntil() { BODY }", "n1 calls leaseUntil(1000, 1000, 300, 0)"],
  ["few-lost", "\nexport function mayAnswer() { BODY }", 'n1 calls mayAnswer({ key: "orders", uncopied: 1 })'],
  [
    "single-leader",
    "export const isVoteFree = () => true;\nexport function majorityOf() { BODY }",
    "n1 calls majorityOf(3)",
  ],
  [
    "single-leader",
    "export const majorityOf = () => 2;\nexport function isVoteFree() { BODY }",
    'n2 calls isVoteFree(null, "n1")',
  ],
  ["campaign", "\nexport function isConsistent() { BODY }", "n2 calls isConsistent(0, 0)"],
  [
    "fetches-count",
    "export const heldByLeader = () => 0;\nexport function heldByFollower() { BODY }",
    "n1 calls heldByFollower(1, 0, [1])",
  ],
  ["lamport", "export const lamport = () => ({ tick: () => 1,\nreceive() { BODY } });", "n2 calls receive(1)"],
  ["vector", "export const vector = () => ({ receive: () => { BODY },\ntick: () => { BODY } });", "n1 calls tick()"],
  [
    "text",
    "export const text = () => ({ insert() {}, remove() {}, state() {}, merge() {},\nvalue() { BODY } });",
    "n1 calls value()",
  ],
  [
    "same-machines",
    "export default () => ({ query() {}, snapshot() {}, restore() {},\napply() { BODY } });",
    'n1 calls apply({ account: "Ada", amount: 10 }, { index: 1, timeMs: 1000, client: "bank" })',
  ],
] as const;

const thread = 'export default function* ({ load, store, unlock }) { yield load("counter");\nBODY }';
const schedule = 'export default (bench) => { bench.lead("n1");\nBODY }';
const fault = 'export const table = { "acks=0": { minIsr1(bench) { bench.send("A");\nBODY } } };';
const counter =
  "export const counter = (_, n = 0) => ({ add: () => n++, value: () => n, merge() {},\nstate() { BODY } });";
const bank = `export default () => ({ apply: () => ({ ok: false }), query() {}, restore() {},\nsnapshot() { BODY } });`;

const cycle = "const all = {}; all.all = all; return all;";
const endless = "return (function* () { for (;;) yield 1; })();";
const oddResults = [
  "return;",
  cycle,
  "return NaN;",
  "return () => 1;",
  "return Symbol();",
  "return 1n;",
  "return Array(100_000).fill(1);",
];

describe.each(programs)("in the check %s", (check, program, step) => {
  test("given an exception, then the run ends with the call, its line and its print", () => {
    const { failure, steps } = failureOf(check, program, 'console.log("here"); null.size;');
    expect(failure.problem).toContain("stopped with an error: TypeError");
    expect(failure.story.at(-1)).toMatchObject({ text: `${step}, and stops.`, place: "own.ts:2" });
    expect(failure.prints.map((print) => `${print.node} ${print.step}`)).toEqual([step]);
    expect(steps.flatMap(({ prints = [] }) => prints)).toEqual(failure.prints);
  });

  test.each(inject("isThorough") ? oddResults : oddResults.slice(0, 2))(
    "given `%s`, then the function is blamed",
    (body) => {
      const { failure } = failureOf(check, program, body);
      expect(failure.problem).toMatch(/returned .{1,80}\. It must return/);
      expect(failure.place).toBe("own.ts:2");
    },
  );
});

test.each([...new Set(programs.map(([check]) => check)), "all-orders", "non-blocking", "figure-8", "acks-0"] as const)(
  "given a file without exports, then the check %s has a run that names what is missing",
  (check) => expect(failureOf(check, "export {};", "").failure.problem).toContain("is missing in the file"),
);

test.each([
  ["all-orders", 'yield store(1, "counter");', "`store` needs a name first", "Thread 1 loads 0.", thread],
  ["all-orders", 'yield store("counter", load("counter") + 1);', "Is `yield` missing", "Thread 1 loads 0.", thread],
  ["non-blocking", "yield unlock();", "does not have the lock", "Thread 2 loads 0.", thread],
  ["figure-8", 'bench.write("A", "n1");', 'There is no node "A"', "n1 becomes leader.", schedule],
  ["figure-8", 'bench.copy("n2", "n1");', "never asked for votes", "n1 becomes leader.", schedule],
  ["figure-8", 'bench.write("n1");', "needs a value", "n1 becomes leader.", schedule],
  ["figure-8", "bench.cut(bench.heal);", "no node a function", "n1 becomes leader.", schedule],
  ["acks-0", 'bench.cut("n4");', '"n4" has no replica', 'n2 copies "A".', fault],
  ["acks-0", "bench.sleep();", "not a function", 'n2 copies "A".', fault],
  ["figure-8", "for (;;) bench.heal();", "at most 5,000 calls", "n1 becomes leader.", schedule],
  ["counter", "return Array(1e9);", "error: A list has 1,000,000,000", "A person clicks at n1. It shows 1.", counter],
  ["counter", cycle, "contains itself", "A person clicks at n1. It shows 1.", counter],
  ["counter", "return new Set();", "JSON cannot contain", "A person clicks at n1. It shows 1.", counter],
] as const)("in the check %s, `%s` fails after the steps before it", (check, body, problem, earlier, program) => {
  const { failure } = failureOf(check, program, body);
  expect(failure).toMatchObject({ problem: expect.stringContaining(problem), place: "own.ts:2" });
  expect(failure.story.map(({ text }) => text)).toContain(earlier);
});

test.runIf(inject("isThorough"))("given a snapshot that never ends, then its function is blamed", () => {
  expect(failureOf("snapshot", bank, endless).failure.place).toBe("own.ts:2");
});

test("given a rule that fails on a message, then the story has that message", () => {
  const { story } = failureOf("campaign", "export function isConsistent() {}", "").failure;
  expect(story.at(-2)?.text).toBe('n2 receives "append" from n1.');
});

test.each([
  [
    "single-leader",
    "export const isVoteFree = () => false; export const majorityOf = () => 2;",
    "n2 refuses to vote for n1.",
  ],
  [
    "fetches-count",
    "export const heldByFollower = () => 0; export const heldByLeader = () => 1;",
    "n1 counts 0 entries for it.",
  ],
] as const)("given a rule that prevents progress, then the story of %s shows its decision", (check, program, text) => {
  expect(failureOf(check, program, "").failure.story.at(-1)?.text).toContain(text);
});

test("given a rule that fails only in a long case, then the story has the calls before it", () => {
  const program = "export const isVoteFree = (voted) => voted === null;\nexport function majorityOf(size) { BODY }";
  const { failure } = failureOf("single-leader", program, "if (size < 20) return Math.floor(size / 2) + 1;");
  expect(failure.story.slice(-2)).toMatchObject([
    { text: "n1 calls majorityOf(19)." },
    { text: "n1 calls majorityOf(20), and stops.", place: "own.ts:2" },
  ]);
});

test("given a clock that prints, then the replay shows each line in the step of its call", () => {
  const program = "export const lamport = () => ({ tick() { BODY }, receive: () => 0 });";
  const { steps } = failureOf("lamport", program, 'console.log("tick"); return 1;');
  expect(steps.find(({ prints }) => prints !== undefined)?.text).toMatch(/^n1 receives "send to n2"/);
});

/** Also asserts that the failure has a case of its own, whose replay ends with the same problem. */
function failureOf(check: CheckName, program: string, body: string) {
  const bundle = translate("own.ts", program.replaceAll("BODY", body));
  if ("problem" in bundle) throw new Error(bundle.problem);
  const result = grade(allChecks, bundle, [check], null);
  if ("problem" in result || result.failure === null) throw new Error(`No run fails: ${JSON.stringify(result)}`);
  const { failure } = result;
  const { steps = [], problem } = traceOf(allChecks[check], bundle, failure) ?? {};
  const { turn, text } = steps.at(-1) ?? {};
  expect(turn === undefined ? text : problem).toBe(failure.problem);
  if (turn?.error) expect(turn.error.place).toBe(failure.place);
  return { failure, steps };
}
