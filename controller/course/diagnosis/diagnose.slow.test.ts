import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { plainStory } from "../check.ts";
import { checkOf, grade } from "../grade.ts";
import { pulse, watchPulse } from "../judge/pulse.ts";
import { allChecks } from "../labs/checks.ts";
import { traceOf } from "../scenes/tracing.ts";
import { bundle } from "../script/bundle.ts";
import { shortenStory } from "./shorten-story.ts";

const folder = useTemporaryFolder();
afterEach(() => {
  pulse.watcher = null;
});

/** Grades nodes whose first sends "ping" to the second, in line 2. The handler is line 4. */
async function failureOf(check, handler, checks = allChecks) {
  const source = `function program(node) {
    const begin = () => node.send(node.ids[1], { type: "ping", round: 1 });
    const ping = (body, request) => {
      ${handler}
    };
    if (node.id === node.ids[0]) node.after(5, begin);
    return { ping, broadcast() {}, propose() {}, begin() {}, read() {}, write() {}, cas() {} };
  }
  export { program as default, program as coordinator, program as shard };`;
  writeFileSync(join(folder, "own.ts"), source);
  const code = await bundle(folder, "own.ts");
  const { failure } = grade(checks, code, [check], null);
  return { ...failure, trace: traceOf(checkOf(checks, check), code, failure) };
}

describe.each(["best-effort", "raft-elect", "paxos-one-value", "transfer-votes"])("in the check %s", (check) => {
  test.each([
    ["body.log.length;", /TypeError/],
    ["node.after(begin, 5);", /The time comes first/],
    ["node.after(5, begin());", /without a function/],
    ['node.send({ type: "ping" }, request.src);', /The receiver comes first/],
    ["node.reply(body, {});", /without a request/],
    ["for (let at = 0; at < 3; ) for (const id of node.ids) id;", /Does this loop end/],
    ["ping(body, request);", /call stack/],
    ['throw new Error("" + node.send);', /an error: \[function\]$/],
  ])("the slip %s has its node, message, line and run", async (handler, problem) => {
    const failure = await failureOf(check, handler);
    expect(failure).toMatchObject({ check, problem: expect.stringMatching(problem), place: "own.ts:4" });
    expect(failure.story.at(-1).text).toMatch(/^n\d receives "ping" { round: 1 } from n\d, and stops/);
    expect(failure.causes.steps.map(({ place }) => place)).toEqual(["own.ts:6", "own.ts:2"]);
    expect(failure.trace.steps.at(-1).place).toBe("own.ts:4");
  });

  test("a missing handler is shown at the line that sends its message", async () => {
    expect(await failureOf(check, 'node.send(request.src, { type: "pong" });')).toMatchObject({
      problem: expect.stringContaining('no handler for "pong"'),
      place: "own.ts:4",
    });
  });

  test("a printed line has its node and step, also in the trace", async () => {
    const { prints, trace } = await failureOf(
      check,
      'console.log(node.id); node.after(7, () => { console.log("late"); null.x; });',
    );
    expect(prints).toMatchObject([
      { node: prints[0].text, step: expect.stringContaining('receives "ping"') },
      { node: prints[0].text, step: "runs a timer of 7 ms", text: "late" },
    ]);
    expect(trace.steps.filter((step) => step.prints).map(({ text }) => text)).toEqual([
      expect.stringContaining("ping"),
      expect.stringContaining("timer"),
    ]);
  });

  test("a misspelt field is named with its line", async () => {
    expect(
      (await failureOf(check, "structuredClone(body); if (body.rund === body.round) begin();")).absentFields,
    ).toEqual([
      {
        text: expect.stringMatching(/reads "rund" of the message "ping", which has only type and round/),
        place: "own.ts:4",
      },
    ]);
  });

  test.each([
    ["messages", "for (const id of node.ids) node.send(id, body);"],
    ["timers", "for (const id of node.ids) node.after(1, ping);"],
  ])("a storm of %s is named with one round, and no loop is blamed", async (kind, handler) => {
    const { problem, causes, trace } = await failureOf(check, handler);
    expect(problem).toContain(`storm of ${kind}`);
    expect(problem).not.toContain("loop");
    expect(new Set(causes.steps.map(({ place }) => place))).toEqual(new Set(["own.ts:4"]));
    expect(trace.steps.length).toBeGreaterThan(2);
  });
});

test("a malformed report has the line that sends it", async () => {
  expect(await failureOf("raft-elect", 'node.send("bench", { type: "raft_vote", term: 1 });')).toMatchObject({
    problem: expect.stringContaining('"for" must be'),
    place: "own.ts:4",
  });
});

test("swapped parameters are shown by the fields that each lacks", async () => {
  const { absentFields } = await failureOf("best-effort", "console.log(body.src, request.round);");
  expect(absentFields.map(({ text }) => /reads "(\w+)"/.exec(text)[1])).toEqual(["src", "round"]);
});

test("an optional field is not taken for a misspelt one", async () => {
  const handler = 'if (body.snapshot) node.send(request.src, { type: "ping", snapshot: body.round });';
  expect((await failureOf("best-effort", handler)).absentFields).toBeUndefined();
});

test("a function that returns no handlers is shown at its line", async () => {
  expect(await failureOf("best-effort", "}; return; {")).toMatchObject({
    problem: expect.stringContaining("returns no handlers"),
    place: "own.ts:1",
  });
});

test("a message to no node is named with its line", async () => {
  expect((await failureOf("best-effort", "node.send(request.from, body);")).causes.steps).toEqual([
    { text: expect.stringContaining("to undefined"), place: "own.ts:4" },
  ]);
});

test("a run of slow steps ends without blaming a loop", async () => {
  let nowMs = 0;
  watchPulse({ workedMs: () => nowMs, onPulse: () => nowMs++ });
  const { problem, trace } = await failureOf("raft-elect", "node.after(1, ping);");
  expect(problem).toContain("the run takes far too long");
  expect(trace).not.toBeNull();
});

test("an error of the check itself is a failure that is marked as unexplained", async () => {
  const search = () => JSON.parse("{");
  const failure = await failureOf("reliable", "", { reliable: { search, repeat: search } });
  expect(failure).toMatchObject({ isUnexplained: true, problem: expect.stringContaining("could not go on") });
});

test("a shortened story keeps its causes, the learner's deeds and its end", () => {
  const story = plainStory(Array(500).fill("step"))
    .with(99, { text: "crash", place: null, isCause: true })
    .with(199, { text: "decision", place: "own.ts:1" });
  const rows = shortenStory(story);
  expect(rows.map((row) => row.number)).toEqual(expect.arrayContaining([1, 100, 200, 500]));
  expect(rows.length).toBeLessThan(50);
  expect(rows.reduce((sum, row) => sum + (row.leftOut ?? 1), 0)).toBe(500);
});
