/** Programs in Go with the scheduler: their gaps show, and correct ones pass. */

import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { root } from "../../../test/documents.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacksRecentGo } from "../../../test/go.fixture.ts";
import { goLibraryPath } from "../../../test/go-library.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { findLab } from "../../course/lab-folders.ts";
import { readProgram } from "../../course/lab-programs.ts";

const { adrift, remove } = createTestShell();
const lab = findLab("19");
const answer = readProgram(lab, "answer/raft.go");
const ids = "-w unique-ids --node-count 2 --concurrency 4 --rate 30 --time-limit 3";
afterAll(remove);

function project(files: Record<string, string>) {
  const folder = temporaryFolder();
  copyFileSync(join(root, goLibraryPath), join(folder, "adrift-rpc.go"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

async function resultOf(options: string, program: string) {
  const { out, err } = await adrift(["test", "--json", ...options.split(" "), "--", program]);
  if (out === "") throw new Error(err);
  return JSON.parse(out);
}

const testOf = (source: string, options: string) => resultOf(options, join(project({ "main.go": source }), "main.go"));

function changed(source: string, ...edits: (readonly [string, string])[]) {
  for (const [old] of edits) expect(source).toContain(old);
  return edits.reduce((text, [old, edited]) => text.replace(old, () => edited), source);
}

/** A server of unique ids that does something under its lock. It takes that through its own method. */
const underLock = (statements: string) => `package main

import (
	"sync"
	"time"
)

type server struct{ mu sync.RWMutex }

func (s *server) lock() { s.mu.Lock() }

func main() {
	Run(func(node *Node) {
		s, last, slow := new(server), 0, make(chan int)
		go func() {
			for range slow {
				time.Sleep(5 * time.Millisecond)
			}
		}()
		node.Serve(func(Request) Reply {
			s.mu.RLock()
			s.mu.RUnlock()
			s.lock()
			defer s.mu.Unlock()
			last++
			${statements}
			return Reply{"id": []any{node.ID, last}}
		})
	})
}
`;

describe.skipIf(lacksRecentGo())("a program in Go", { timeout: 600_000 }, () => {
  test("the parts of the library, the scheduler and the rewriter are formatted, and pass go vet", () => {
    const folder = join(root, "device/program/go");
    expect(execFileSync("gofmt", ["-l", folder], { encoding: "utf8" })).toBe("");
    for (const part of ["library", "rewriter"])
      execFileSync("go", ["vet", ...readdirSync(join(folder, part))], { cwd: join(folder, part) });
  });

  test("given messages with awkward texts and values, then the library reads and writes them as Go's own JSON does", () => {
    const cwd = project({ "main.go": readFileSync(new URL("messages.fixture.go", import.meta.url), "utf8") });
    expect(execFileSync("go", ["run", "main.go", "adrift-rpc.go"], { cwd, encoding: "utf8" })).toBe("180 messages\n");
  });

  test("given plain values and others, then the library's own JSON equals Go's, or leaves the value to it", () => {
    const cwd = project({ "main.go": readFileSync(new URL("plain-values.fixture.go", import.meta.url), "utf8") });
    expect(execFileSync("go", ["run", "main.go", "adrift-rpc.go"], { cwd, encoding: "utf8" })).toBe("36 values\n");
  });

  test("given a role that is checked before an Unlock, then the run fails, and the report names the line of the next Lock", async () => {
    const source = readProgram(lab, "wrong-go/checks-the-role-and-unlocks.patch");
    const schedule = `busy${",cut:A,elect:B,write:B,writes:A,cut:AC,wait,heal,agree,elect:A".repeat(3)}`;
    const { verdict, delays } = await testOf(source, `--stage split --schedule ${schedule} --runs 100`);
    const line = source.split("\n").findIndex((each) => each.includes("r.writeLog(r.lastIndex()+1"));
    expect(verdict).toBe("invalid");
    expect(delays).toContainEqual(expect.objectContaining({ place: `main.go:${line}`, before: "lock" }));
  });

  test("given a part of the log without a copy, then that is a data race", async () => {
    const source = readProgram(lab, "wrong-go/sends-its-log-uncopied.patch");
    const schedule = "cut:A,writes:A,elect:B,write:B,heal,wait,wait,wait,wait";
    const { failure } = await testOf(source, `--stage split --schedule ${schedule}`);
    expect(failure.lastErrors.join(" ")).toMatch(/data race.*main\.go:\d+/);
  });

  test("given a Raft with a seed from the clock, entries of a registered type and reports by a goroutine, then it passes on a busy machine", async () => {
    const source = changed(
      answer,
      ['"math/rand"', '"encoding/gob"\n\t"math/rand"'],
      ["\tCommand Request\n}", "\tCommand any\n}\n\ntype Nothing struct{ Leader string }"],
      ["\tr.load()\n", "\tgob.Register(Nothing{})\n\trand.Seed(time.Now().UnixNano())\n\tr.load()\n"],
      ["if entry.Command == (Request{}) {", "if _, isOwn := entry.Command.(Nothing); isOwn {"],
      ["Execute(entry.Command)", "Execute(entry.Command.(Request))"],
      ["Answer(entry.Command,", "Answer(entry.Command.(Request),"],
      [
        "\tgo r.sendHeartbeats(",
        "\tr.writeLog(r.lastIndex()+1, Entry{r.currentTerm, Nothing{r.node.ID}})\n\tgo r.sendHeartbeats(",
      ],
      [
        "\tnode.Watch(&r.mu, func() { node.Report(r.role, r.currentTerm, r.votedFor, r.log, r.commitIndex) })",
        `\tasked := make(chan chan bool)
	node.Watch(nil, func() { done := make(chan bool); asked <- done; <-done })
	go func() {
		for done := range asked {
			r.mu.Lock()
			node.Report(r.role, r.currentTerm, r.votedFor, r.log, r.commitIndex)
			r.mu.Unlock()
			close(done)
		}
	}()`,
      ],
    );
    const schedule = "busy,load,cut:A,elect:B,load,crash:ABC,heal,start:ABC,load";
    const result = await testOf(source, `--stage restart --schedule ${schedule} --runs 3`);
    expect(result).toMatchObject({ verdict: "valid", time: "virtual" });
  });

  test("given ids from the time of the start, then they are unique across nodes and crashes", async () => {
    const source = changed(
      underLock(""),
      ["node.ID, last", "started, last"],
      ["\t\tgo func", "\t\tstarted := time.Now().String()\n\t\tgo func"],
    );
    const { verdict, faults } = await testOf(source, `${ids} --nemesis crash --nemesis-interval 0.5`);
    expect([verdict, faults.length > 1]).toEqual(["valid", true]);
  });

  test.each([
    ["sleeps", "time.Sleep(20 * time.Millisecond)"],
    ["waits for a timer", "<-time.After(20 * time.Millisecond)"],
    ["sends to a goroutine that sleeps", "slow <- 1; slow <- 2"],
  ])("given a program that %s under its lock, then it is valid in virtual time", async (_what, wait) => {
    expect(await testOf(underLock(wait), ids)).toMatchObject({ verdict: "valid", time: "virtual" });
  });

  describe("given one request that keeps the lock", () => {
    const slowly = "-w unique-ids --node-count 1 --concurrency 2 --rate 2 --time-limit 20";
    const once = (statements: string) => underLock(`if last == 3 {\n${statements}\n}`);

    test.each([
      ["a select with a timer", "select {\ncase <-make(chan int):\ncase <-time.After(12 * time.Second):\n}"],
      ["a second Lock, for which a timer unlocks", "time.AfterFunc(12*time.Second, s.mu.Unlock)\ns.mu.Lock()"],
    ])("for 12 s in %s, then that is valid", async (_what, wait) => {
      const source = changed(once(wait), ["s.lock()", "s.mu.Lock()"]);
      expect(await testOf(source, slowly)).toMatchObject({ verdict: "valid", time: "virtual" });
    });

    test("and takes it again, then that is a deadlock", async () => {
      const { verdict, failure } = await testOf(changed(once("s.lock()"), ["s.lock()", "s.mu.Lock()"]), slowly);
      expect([verdict, failure.lastErrors[0]]).toEqual(["invalid", expect.stringContaining("cannot be taken twice")]);
    });

    test("in a wait that has not ended with the run, then there is no verdict, and the lock is named", async () => {
      const { verdict, failure, promises } = await testOf(once("<-make(chan int)"), slowly);
      expect([verdict, failure]).toEqual(["unknown", null]);
      expect(promises.at(-1)).toMatchObject({
        name: "locks",
        reason: expect.stringMatching(/channel at main\.go:\d+/),
      });
    });
  });

  test("given a go.mod for a later Go, then the error has both versions", async () => {
    vi.stubEnv("GOTOOLCHAIN", "local");
    onTestFinished(() => void vi.unstubAllEnvs());
    const folder = project({ "go.mod": "module example\n\ngo 1.999\n", "main.go": underLock("") });
    await expect(resultOf(ids, join(folder, "main.go"))).rejects.toThrow(
      /asks for Go 1\.999, but this machine has 1\./,
    );
  });

  test("given a sleep under the lock in an executable of the user's, then it is valid in real time", async () => {
    const cwd = project({ "main.go": underLock("time.Sleep(20 * time.Millisecond)") });
    execFileSync("go", ["build", "-o", "server", "main.go", "adrift-rpc.go"], { cwd });
    expect(await resultOf(ids, join(cwd, "server"))).toMatchObject({ verdict: "valid", time: "real" });
  });

  test("given an old go.mod, and a lock in another package that a goroutine from before Run uses too, then it stays in virtual time", async () => {
    const counter = `package counter

import locks "sync"
import "time"

var state struct {
	locks.Mutex
	last int
}

func init() {
	go func() {
		for range time.Tick(time.Millisecond) {
			Next()
		}
	}()
}

func Next() int {
	state.Lock()
	defer state.Unlock()
	state.last++
	return state.last
}
`;
    const main = changed(
      underLock("last = counter.Next()"),
      ['"sync"', '"example/counter"\n\t"sync"'],
      ["[]any", "[]interface{}"],
    );
    const folder = project({ "go.mod": "module example\n\ngo 1.15\n", "counter/counter.go": counter, "main.go": main });
    expect(await resultOf(ids, join(folder, "main.go"))).toMatchObject({ verdict: "valid", time: "virtual" });
  });

  test("given a Raft that needs the exact type of a lock, then it runs without delays, and the result says so", async () => {
    const folder = project({ "main.go": `${answer}\nvar _ *sync.Mutex = &new(Node).mu\n` });
    const { verdict, caveats } = await resultOf("--stage elect --schedule busy,calm", join(folder, "main.go"));
    expect([verdict, caveats.join()]).toEqual(["valid", expect.stringContaining("No thread was delayed")]);
  });
});
