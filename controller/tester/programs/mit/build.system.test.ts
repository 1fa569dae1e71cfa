/** `adrift test -- src/raft`, with a Raft of our own in the layouts of MIT's course. */

import { execFileSync } from "node:child_process";
import { copyFileSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { root } from "../../../../test/documents.ts";
import { temporaryFolder, useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacksRecentGo } from "../../../../test/go.fixture.ts";
import { createTestShell } from "../../../base/shell.fixture.ts";
import { type Change, writeCourseRaft } from "./course-raft.fixture.ts";

const { adrift, remove } = createTestShell();
const cache = useTemporaryFolder();
const confirmed = ["role=role", "vote=votedFor", "log=log", "commit=commitIndex"];
const snapshots = "--stage snapshot --schedule crash:C,snap,start:C,agree,crash:ABC,start:ABC";
afterAll(remove);

async function testOf(options: string, ...words: readonly string[]) {
  const { status, out, err } = await adrift(["test", "--json", ...options.split(" ").filter(Boolean), "--", ...words]);
  if (out === "") throw new Error(err);
  return { status, ...JSON.parse(out) };
}

describe.skipIf(lacksRecentGo())("a Raft in the layout of MIT's course", { timeout: 600_000 }, () => {
  beforeAll(() => {
    vi.stubEnv("GOCACHE", execFileSync("go", ["env", "GOCACHE"], { encoding: "utf8" }).trim());
    vi.stubEnv("XDG_CACHE_HOME", cache);
    return () => vi.unstubAllEnvs();
  });

  test.each([
    [2020, "--stage restart --schedule write:A,crash:ABC,start:ABC", true],
    [2021, snapshots, true],
    [2025, snapshots, false],
  ] as const)(
    "given that of %i, then it passes with its own Go, and its folder stays as it is",
    async (year, options, isShared) => {
      const loop = `func init() {
      fmt.Println("no message")
      var seen []*int
      for at := 0; at < 2; at++ { seen = append(seen, &at) }
      if (seen[0] == seen[1]) != ${isShared} { panic("another version of Go") }
    }\n$&`;
      const raft = writeCourseRaft(year, [
        ["func (r *Raft) majority", loop],
        ['"bytes"', '"bytes"\n\t"fmt"'],
      ]);
      const before = readdirSync(dirname(raft), { recursive: true });
      const { status, promises, steps } = await testOf(options, raft);
      expect(status, JSON.stringify({ promises, steps })).toBe(0);
      expect(readdirSync(dirname(raft), { recursive: true })).toEqual(before);
    },
  );

  test("given a loop that sleeps until its deadline has passed, then it stays in virtual time", async () => {
    const loop =
      "for due := time.Now(); ; due = due.Add(10 * time.Millisecond) {\nfor !time.Now().After(due) { time.Sleep(time.Until(due)) }";
    const raft = writeCourseRaft(2025, [[/for range time\.Tick.*/, loop]]);
    expect(await testOf("--stage elect --schedule none", raft)).toMatchObject({ verdict: "valid", time: "virtual" });
  });

  test("given real time, then the node around the Raft has no race, and saves its state", async () => {
    const options = "--real --stage restart --schedule writes:A,crash:ABC,start:ABC";
    const { verdict, promises } = await testOf(options, writeCourseRaft(2025));
    expect(verdict, JSON.stringify(promises)).not.toBe("invalid");
    expect(promises).toContainEqual(expect.objectContaining({ name: "raft" }));
  });

  test("given no stage, then the stages run up to the first that fails, whose run is stored", async () => {
    const raft = writeCourseRaft(2025, [["CommandIndex: applied + 1", "CommandIndex: applied + 2"]]);
    const { status, stages, violation, repeat, run } = await testOf("", raft);
    expect([status, violation.property]).toEqual([1, "entries are applied in order, once each"]);
    expect(stages).toMatchObject([
      { stage: "elect", verdict: "valid" },
      { stage: "replicate", verdict: "invalid" },
    ]);
    expect(repeat).toContain("--stage replicate --schedule");
    const { out } = await adrift(["replay", run, "--json"]);
    expect(JSON.parse(out)).toMatchObject({ fingerprints: { now: expect.any(String) } });
    expect(JSON.parse(readFileSync(join(run, "run.json"), "utf8")).options.stage).toBe("replicate");
  });

  test("given a field whose name misleads, then it fails only after the user has confirmed that field", async () => {
    const changes: readonly Change[] = [
      [/votedFor/g, "choice"],
      ["\tme int", "\tme, votedFor int"],
    ];
    const raft = writeCourseRaft(2021, changes);
    const options = "--stage replicate --schedule cut:A,elect:B,agree";
    const guessed = await testOf(options, raft);
    expect(guessed).toMatchObject({
      status: 0,
      caveats: expect.arrayContaining([expect.stringContaining(confirmed.join(" "))]),
    });
    expect((await testOf(options, raft, ...confirmed)).violation.property).toBe("a leader has the votes of a majority");
    expect((await testOf(options, raft, ...confirmed.with(1, "vote=choice"))).status).toBe(0);
    await expect(testOf(options, raft, ...confirmed.with(1, "vote=choise"))).rejects.toThrow(
      /vote=FIELD must .* choice/s,
    );
  });

  test("given no field with a known name, and a wrong index from Start, then that is the verdict", async () => {
    const raft = writeCourseRaft(2021, [
      ["return r.lastIndex(), r.currentTerm", "return r.lastIndex() + 1, r.currentTerm"],
      [/\b(role|votedFor|commitIndex)\b/g, "$1X"],
    ]);
    const { status, failure } = await testOf("--stage replicate --schedule none", raft);
    expect([status, JSON.stringify(failure)]).toEqual([1, expect.stringContaining("Start returned the index 2")]);
  });

  test("given an error, then the compiler's line has the user's path and line", async () => {
    const raft = writeCourseRaft(2025, [["func (r *Raft) majority", "var _ = missing\n$&"]]);
    const line = readFileSync(join(raft, "raft.go"), "utf8").split("\n").indexOf("var _ = missing") + 1;
    await expect(testOf("", raft)).rejects.toThrow(`${join("src", "raft1", "raft.go")}:${line}:`);
  });

  test("given the annotations and helpers of 2026, then it compiles", async () => {
    const uses = `func init() {
      tester.AnnotatePoint(tester.ServerName(tester.GRP0, 0), tester.COLOR_USER, "")
      tester.PostAnnotatorInfoInterval(tester.GetAnnotatorTimestamp()+labrpc.MAXDELAY, "", "")
      tester.MakePersister().Checkpoint()
    }\n$&`;
    const raft = writeCourseRaft(2025, [["func (r *Raft) majority", uses]]);
    expect((await testOf("--stage elect --schedule none", raft)).verdict).toBe("valid");
  });

  test.each([
    ["Make", "me int, persister", "me int, _ string, persister"],
    ["Start", /(func \(r \*Raft\) Start\()/, "$1_ int, "],
  ])("given a %s with other parameters, then it is refused with the course's form", async (name, old, edited) => {
    const raft = writeCourseRaft(2021, [[old, edited]]);
    await expect(testOf("", raft)).rejects.toThrow(new RegExp(`${name} has other parameters.*do: ${name}\\(`, "s"));
  });

  test("given the Raft of 2020, or an option for random faults, then the error has the reason", async () => {
    const raft = writeCourseRaft(2020);
    await expect(testOf("--stage snapshot", raft)).rejects.toThrow("lacks Snapshot(index, snapshot)");
    await expect(testOf("--nemesis all", raft)).rejects.toThrow("Leave out --nemesis");
  });

  test("given values of many kinds, then they arrive as with gob, and are readable on their way", () => {
    const folder = temporaryFolder();
    copyFileSync(join(root, "device/program/mit/adrift-wire.go"), join(folder, "wire.go"));
    copyFileSync(new URL("wire.fixture.go", import.meta.url), join(folder, "main.go"));
    const printed = execFileSync("go", ["run", "main.go", "wire.go"], { cwd: folder, encoding: "utf8" });
    expect(printed).toBe('[{"Term":0,"Command":"x"}]\n');
  });
});
