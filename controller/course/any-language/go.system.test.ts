/** Lab 19 in Go and its library, as a learner, a teacher and an engineer use them. `test/labs/go` tries all stages. */

import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { blocksOf, readDocument, root } from "../../../test/documents.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacksRecentGo } from "../../../test/go.fixture.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { findCommand } from "../../tester/programs/find-program.ts";
import { findLab } from "../lab-folders.ts";
import { readProgram } from "../lab-programs.ts";
import { failureIn } from "../session.ts";
import { Workspace } from "../workspace.ts";
import { gradeCommand, recordCommand } from "./command-session.ts";
import { existingRaft } from "./existing-raft.fixture.ts";

const { folder, adrift, remove } = createTestShell();
const lab = findLab("19");
const path = join(folder, "my-labs", lab.name);
const [start, answer] = [readProgram(lab, "start/raft.go"), readProgram(lab, "answer/raft.go")];
const follower = { onProgress: () => undefined, isCancelled: () => false };
afterAll(remove);

async function gradeOf(source: string) {
  writeFileSync(join(path, "raft.go"), source);
  return JSON.parse((await adrift(["lab", "19", "--json"])).out);
}

async function testOf(source: string, options: string) {
  writeFileSync(join(path, "raft.go"), source);
  const { out, err } = await adrift(["test", "--json", ...options.split(" "), "--", join(path, "raft.go")]);
  if (out === "") throw new Error(err);
  return JSON.parse(out);
}

/** The starting file with more lines in its start function, of which each has a comment with its name. */
function startWith(lines: string) {
  const source = start
    .replace('"sync"', '"sync"\n\t"time"')
    .replace(/\t\/\/ Stage 1 begins here.*/, `${lines.replaceAll(/^ {4}/gm, "")}\n\t_ = time.Second`);
  const placeOf = (name: string) =>
    `raft.go:${source.split("\n").findIndex((line) => line.endsWith(`// ${name}`)) + 1}`;
  return { source, placeOf };
}

describe.skipIf(lacksRecentGo())("lab 19 in Go", () => {
  beforeAll(() => adrift(["lab", "19", "--language", "go"]), 600_000);

  test("given the start, then it elects no leader, and the failure has what it printed", async () => {
    const source = startWith('fmt.Println("hello")').source.replace('"sync"', '"fmt"\n\t"sync"');
    const { failure } = await gradeOf(source);
    expect(failure).toMatchObject({ check: "raft-elect", problem: expect.stringContaining("a leader is elected") });
    expect(failure.prints).toContain("n0 | hello");
  });

  test("given a compile error, then the lab shows it with its line", async () => {
    const { source, placeOf } = startWith("missing() // wrong");
    const { mistake } = await gradeOf(source);
    expect(mistake).toMatchObject({ place: placeOf("wrong"), output: [expect.stringContaining("undefined: missing")] });
  });

  test.each([
    [
      "a panic",
      /panic: assignment to entry in nil map/,
      `go func() {
        var votes map[string]bool
        votes[node.ID] = true // first
    }()`,
    ],
    [
      "a race between handlers in different turns",
      /data race.*writes it at (?:my-labs\/19-your-own-raft\/)?raft\.go/,
      `count := 0
    node.Handle("Read", func(_ int, reply *int) { *reply = count }) // second
    node.Handle("Write", func(value int, _ *int) { count = value }) // first
    go func() {
        node.Call(node.Peers[0], "Read", 0, new(int))
        node.Call(node.Peers[0], "Write", 1, new(int))
    }()`,
    ],
    [
      "a call under the lock",
      /holds a lock during a call.*Goroutine \d+ waits for the reply/,
      `go func() {
        r.mu.Lock() // second
        defer r.mu.Unlock()
        node.Call(node.Peers[0], "Ping", 0, new(int)) // first
    }()`,
    ],
    [
      "a lock that is taken twice",
      /cannot be taken twice/,
      `go func() {
        r.mu.Lock() // second
        r.mu.Lock() // first
    }()`,
    ],
    [
      "a return without Unlock",
      /Is an Unlock missing\?/,
      `go func() {
        r.mu.Lock() // second
        if r.role == follower {
            return // first
        }
        r.mu.Unlock()
    }()
    go func() { time.Sleep(time.Hour) }()`,
    ],
  ])("given %s, then the failure names its lines", async (_what, words, lines) => {
    const { source, placeOf } = startWith(lines);
    const { failure } = await gradeOf(source);
    expect(failure).toMatchObject({ place: placeOf("first"), problem: expect.stringMatching(words) });
    if (lines.includes("// second")) expect(failure.problem).toContain(placeOf("second"));
    const { lastErrors } = (await testOf(source, "--stage elect")).failure;
    expect(lastErrors.join(" ")).toMatch(words);
    expect(lastErrors.join(" ")).toContain(placeOf("first"));
  });

  test("given a send under the lock to a goroutine that needs the lock, then the stage fails, and names its lines", async () => {
    const { source, placeOf } = startWith(`applied := make(chan int)
    go func() {
        for range applied {
            r.mu.Lock()
            r.mu.Unlock()
        }
    }()
    go func() {
        for {
            time.Sleep(time.Hour)
        }
    }()
    go func() {
        r.mu.Lock() // second
        for {
            applied <- 1 // first
        }
    }()`);
    const lines = new RegExp(`waits to send on a channel at ${placeOf("first")}.* lock since ${placeOf("second")}`);
    const { failure } = await gradeOf(source);
    expect(failure).toMatchObject({ place: placeOf("first"), problem: expect.stringMatching(lines) });
    const { verdict, promises } = await testOf(source, "--stage elect");
    expect([verdict, promises.at(-1).reason]).toEqual(["invalid", expect.stringMatching(lines)]);
  });

  test.each([
    ["a panic", "panic(0)"],
    ["a deadlock", "mu.Lock()"],
  ])("given %s in a package with a file of the same name, then the failure is in that file", async (_what, line) => {
    mkdirSync(join(path, "parts"), { recursive: true });
    const part = `package parts\nimport "sync"\nfunc Use(mu *sync.Mutex) { mu.Lock()\n${line} }\n`;
    writeFileSync(join(path, "parts/raft.go"), part);
    const { source } = startWith("go parts.Use(&r.mu)");
    const { failure } = await gradeOf(source.replace('"sync"', '"raft/parts"\n\t"sync"'));
    expect(failure.place).toBe("parts/raft.go:4");
  });

  test("given a candidate that keeps its role, then the failure names it, and its advice speaks Go", async () => {
    const source = answer.replace("\tr.become(follower, args.Term)\n", "");
    const { violation, advice } = await testOf(source, "--stage elect --schedule rivals");
    expect(violation).toMatchObject({ cause: "a candidate does not yield to the leader of its term", rule: advice });
    expect(violation.problem).toContain('first "AppendEntries"');
    expect(advice).toMatch(/and accept the entries\.$/);
  });

  test("given the answer, then it passes a stage in virtual time, and a run in real time", async () => {
    expect(await testOf(answer, "--stage restart --schedule write:A,crash:AB,start:AB,agree")).toMatchObject({
      verdict: "valid",
      time: "virtual",
      repeats: expect.any(Boolean),
    });
    const { promises } = await testOf(answer, "--real --node-count 3 --time-limit 3 --rate 200");
    expect(promises.filter(({ verdict }: { verdict: string }) => verdict === "invalid")).toEqual([]);
    expect(promises[0].reason).toMatch(/^The reports show \d+ leaders? and/);
  });

  test("given Maelstrom's plain protocol, then the answer serves its clients, and sends the bench nothing", async () => {
    writeFileSync(join(path, "raft.go"), answer);
    const { file } = findCommand(undefined, ["raft.go"], path);
    const options = "test -w lin-kv --real --node-count 3 --time-limit 5 --log-net-send -- env -u ADRIFT_SEED".split(
      " ",
    );
    const { out, err } = await adrift([...options, file]);
    expect(out).toContain("✓ linearizable");
    expect(err).toContain('"type":"write_ok"');
    expect(err).not.toContain('"dest":"bench"');
  });

  describe("given runs that never repeat", () => {
    const erratic = (source: string) =>
      source
        .replace('"math/rand"', '"math/rand/v2"')
        .replace("Int63n", "Int64N")
        .replace("Sleep(heartbeatInterval)", "Sleep(rand.N(heartbeatInterval))");

    test("then a correct program passes, and the result says so", async () => {
      const { verdict, repeats, caveats } = await testOf(
        erratic(answer),
        "--node-count 3 --time-limit 3 --rate 200 --runs 2",
      );
      expect([verdict, repeats, caveats.join()]).toEqual(["valid", false, expect.stringContaining("That is no error")]);
    });

    test("then a failure stays one, and the debugger shows that run, without its idle turns", async () => {
      writeFileSync(join(path, "raft.go"), erratic(answer).replace("len(r.node.IDs)/2 + 1", "1"));
      const command = { command: findCommand(undefined, ["raft.go"], path), folder: path, path };
      const { result, testRun } = await gradeCommand(command, "raft-elect", { firstSeed: 1, runs: 1 }, follower);
      const failure = failureIn(result);
      if (failure === null) throw new Error(JSON.stringify(result));
      const { trace } = await recordCommand(() => expect.unreachable("The program runs again."), failure, follower);
      const steps = trace?.steps ?? [];
      expect(steps.at(-1)?.atUs).toBe(testRun.judged.violation?.atUs);
      expect(steps.at(-1)?.turn?.sent[0]?.fields).toContainEqual({ name: "Term", text: "1" });
      expect(steps.filter(({ turn }) => turn?.input === "timer" && turn.sent.length === 0)).toEqual([]);
    });
  });

  test("given a file that is handed in, then the teacher sees the race, and the build reads no other file", async () => {
    const handedIn = temporaryFolder();
    const racy = startWith("go func() { r.currentTerm++ }()\ngo func() { r.currentTerm++ }()").source;
    const withC = start.replace("import (", '// #error compiled\nimport "C"\n\nimport (');
    for (const [name, source] of Object.entries({ racy, withC })) {
      mkdirSync(join(handedIn, name));
      writeFileSync(join(handedIn, name, "raft.go"), source);
    }
    const { out } = await adrift(["lab", "--yes", "--grade", handedIn, "--json"]);
    expect(out).toContain("data race");
    expect(out).toContain("does not compile");
    expect(out).not.toContain("#error");
  });

  test("given the guide's glue, then an existing Raft passes a stage", async () => {
    const project = temporaryFolder();
    const glue = blocksOf(readDocument("docs/guide/own-raft-in-go.md")).find(({ notes }) => notes.includes("glue.go"));
    writeFileSync(join(project, "glue.go"), glue?.text ?? "");
    writeFileSync(join(project, "raft.go"), existingRaft(answer));
    copyFileSync(join(path, "adrift-rpc.go"), join(project, "adrift-rpc.go"));
    const options = "test -w lin-kv --stage restart --schedule load,crash:AB,start:AB,agree --".split(" ");
    const { status, out, err } = await adrift([...options, join(project, "glue.go")]);
    expect(status, out + err).toBe(0);
  });

  test("given the answer of a stage, then it is in Go, and lab 23 continues the learner's file", async () => {
    writeFileSync(join(path, "raft.go"), `${start}// mine\n`);
    expect(new Workspace(lab, path).showAnswer(path, "steps/elect")).toBe(join("answer", "raft.go"));
    await adrift(["lab", "23"]);
    expect(readFileSync(join(folder, "my-labs", findLab("23").name, "raft.go"), "utf8")).toContain("// mine");
  });
});

test("a learner's own program with the library for turns gets no further Go files", () => {
  const workspace = new Workspace(lab, join(temporaryFolder(), lab.name));
  workspace.prepare();
  copyFileSync(join(root, "device/program/libraries/adrift.go"), join(workspace.path, "adrift.go"));
  workspace.prepare();
  workspace.command = ["raft.go"];
  workspace.prepareGo();
  expect(readdirSync(workspace.path).filter((name) => name.endsWith(".go"))).toEqual(["adrift.go"]);
  expect(existsSync(join(workspace.path, "go.mod"))).toBe(false);
});
