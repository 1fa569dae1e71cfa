/** Lab 19 in Python, as a learner and a teacher use it. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { findLab } from "../lab-folders.ts";
import { readProgram } from "../lab-programs.ts";
import { Workspace } from "../workspace.ts";

const { folder, adrift, remove } = createTestShell();
const lab = findLab("19");
const start = readProgram(lab, "start/raft.py");
const elect = readProgram(lab, "steps/elect/raft.py");
afterAll(remove);

async function gradeOf(source: string) {
  writeFileSync(join(folder, "my-labs", lab.name, "raft.py"), source);
  return JSON.parse((await adrift(["lab", "19", "--json"])).out);
}

describe.skipIf(lacks("python3"))("lab 19 in Python", () => {
  beforeAll(() => adrift(["lab", "19", "--", "python3", "raft.py"]));

  test("given the start, then it elects no leader, and the failure has what it printed", async () => {
    const { failure } = await gradeOf(
      start.replace("node.run()", 'import sys\nprint("hello", file=sys.stderr)\nnode.run()'),
    );
    expect(failure).toMatchObject({ check: "raft-elect", problem: expect.stringContaining("a leader is elected") });
    expect(failure.prints).toContain("n0 | hello");
  });

  test("given the start, then a teacher sees the same failure", async () => {
    await gradeOf(start);
    expect((await adrift(["lab", "--yes", "--grade", "."])).out).toContain("Your own Raft: elect:");
  });

  test("given the answer to lab 23, then a node that installs a snapshot has its store and its sessions", async () => {
    const path = join(folder, "my-labs", lab.name, "raft.py");
    writeFileSync(path, readProgram(findLab("23"), "answer/raft.py"));
    const schedule = "crash:C,lose,write:A,write:A,fill,start:C,small,crash:B,agree,crash:AC,start:BC,retry,read:C";
    const { out } = await adrift([
      "test",
      "--stage",
      "snapshot",
      "--schedule",
      schedule,
      "--json",
      "--",
      "python3",
      path,
    ]);
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual", difference: null });
  });

  // All runs of all stages would take a minute.
  test.each([
    ["steps/elect", "elect", "cut:A,rivals,elect:B"],
    ["steps/replicate", "split", "noise,load,heal,cut:A,writes:A,elect:B,agree,read:A"],
    ["steps/restart", "restart", "load,crash:ABC,start:ABC,elect:B,read:B"],
    ["answer", "figure-8", "cut:A,write:A,elect:B,cut:AC,write:B,elect:A,wait,crash:AB,start:AB"],
  ])("given %s, then it is valid in the stage %s", async (version, stage, schedule) => {
    const path = join(folder, "my-labs", lab.name, "raft.py");
    writeFileSync(path, readProgram(lab, `${version}/raft.py`));
    const options = ["--stage", stage, "--schedule", schedule, "--json"];
    const { out } = await adrift(["test", "-w", "lin-kv", ...options, "--", "python3", path]);
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual", difference: null });
  });

  test("given an entry without a command, then the start skips it, and code that does not gets the missing line", async () => {
    const source = start.replace("# Stage 1 begins here", 'write_log(1, [{"term": 1, "command": None}]); commit(1) #');
    expect((await gradeOf(source)).failure.check).toBe("raft-elect");
    const { failure } = await gradeOf(source.replace("if command is None:", "if False:"));
    expect(failure.problem).toContain("if command is None: continue");
  });

  test("given an exception, then the failure has the line, the message and the shortest run, but no traceback", async () => {
    const source = elect.replace('body["vote_granted"]', 'body["granted"]');
    const { failure } = await gradeOf(source);
    const line = source.split("\n").findIndex((each) => each.includes('["granted"]')) + 1;
    expect(failure).toMatchObject({ place: `raft.py:${line}`, again: { schedule: "none" }, prints: [] });
    expect(failure.problem).toMatch(/^n\d stopped with an error: KeyError: 'granted'$/);
    expect(failure.story.at(-1).text).toMatch(/receives "vote_result" .* from n\d, and stops/);
  });

  test.each([
    ["a missing handler", 'on("vote_result")', 'on("vote")', /no handler for "vote_result".*receives "vote_result"/],
    ["a malformed report", 'become("leader"', 'become("Leader"', /"role" must be.*receives "vote_result"/],
    ["a timer without a function", "MS), start_election", "MS), None", /needs a function.*n0 starts, and stops/],
    [
      "a loop that prints",
      "state.votes.add(voter)",
      "import sys\n    while True: print(1, file=sys.stderr)",
      /endless loop.*runs a timer/,
    ],
    [
      "timers that multiply",
      "def start_election():",
      "$&\n    return [node.after(1, start_election) for _ in node.ids]",
      /storm of timers.*runs a timer/,
    ],
    ["a storm", /on_append_result.*/, "$&\n    replicate()", /storm of messages.*On "append_result", n\d sends/],
  ])("given %s, then the failure names it and its step", async (_, right, wrong, expected) => {
    const { problem, story, causes } = (await gradeOf(elect.replace(right, wrong))).failure;
    const steps = [...story, ...(causes?.steps ?? [])].map(({ text }) => text);
    expect([problem, ...steps].join(" ")).toMatch(expected);
  });

  test("the case that failed last runs first, and each printed line has its node and step", async () => {
    const again = { stage: "elect", seed: 77, nodeCount: 3, schedule: "none" };
    new Workspace(lab, join(folder, "my-labs", lab.name)).progress = {
      isPassed: false,
      earlier: { check: "raft-elect", again },
    };
    const { failure } = await gradeOf(
      elect.replace("count_vote(src)", "import sys; print(node.id, src, file=sys.stderr)"),
    );
    expect(failure.again).toEqual(again);
    expect(failure.earlierPrints).toBeGreaterThan(0);
    for (const { node, step, text } of failure.printedLines) expect(text).toBe(`${node} ${step.split(" from ")[1]}`);
  });

  test("given a syntax error, then Python's message names the line", async () => {
    const { mistake } = await gradeOf("def (\n");
    expect(mistake.place).toBe("raft.py:1");
    expect(mistake.output.join("\n")).toMatch(/"raft.py", line 1.*SyntaxError/s);
  });

  test("given a print on standard output, then the mistake is explained", async () => {
    expect((await gradeOf(`print("hello")\n${start}`)).mistake.problem).toContain("standard error");
  });
});
