import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { createTestShell } from "../base/shell.fixture.ts";

const shell = createTestShell();
const { adrift } = shell;
afterAll(() => shell.remove());

const write = (value: number, atUs: number) => [
  { process: "c1", type: "invoke", op: "write", key: "x", value, atUs },
  { process: "c1", type: "ok", op: "write", key: "x", value, atUs: atUs + 1 },
];
const read = (result: number, atUs: number) => [
  { process: "c2", type: "invoke", op: "read", key: "x", atUs },
  { process: "c2", type: "ok", op: "read", key: "x", result, atUs: atUs + 1 },
];

function history(...events: readonly object[]): string {
  return events.map((event) => `${JSON.stringify(event)}\n`).join("");
}

function file(name: string, text: string): string {
  writeFileSync(join(shell.folder, name), text);
  return name;
}

const valid = history(...write(1, 10), ...write(2, 20), ...read(2, 30));
const stale = history(...write(1, 10), ...write(2, 20), ...read(1, 30));

const lock = "{:process 0, :type :invoke, :f :acquire}\n{:process 0, :type :ok, :f :acquire}\n";

describe("adrift check", () => {
  it("given a linearizable history, then it is valid, and the status is 0", async () => {
    const { status, out, err } = await adrift(["check", file("valid.jsonl", valid)]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toMatch(/^VALID {2}3 operations of 2 processes on 1 key: 3 ok\n/);
  });

  it.each([
    ["0", 0],
    ["-1", -1],
    ["4.625", 4.625],
    [":empty", "empty"],
    ['"0"', "0"],
    ['{"a":null}', { a: null }],
    ["[1 nil]", [1, null]],
  ])("given --initial-value %s, then a first read of %j is valid", async (typed, result) => {
    const name = file("started.jsonl", history(...read(0, 10).map((event) => ({ ...event, result }))));
    expect(await adrift(["check", name, "--initial-value", typed])).toMatchObject({ status: 0, err: "" });
  });

  it.each(["", "1 2", "1,000", "1.000", "[1"])("given --initial-value %j, then it is refused", async (typed) => {
    const { status, err } = await adrift(["check", file("valid.jsonl", valid), "--initial-value", typed]);
    expect({ status, err }).toEqual({ status: 64, err: expect.stringContaining("--initial-value") });
  });

  it("given a contradiction, then it draws the operations that show it, and the status is 1", async () => {
    const { status, out } = await adrift(["check", file("stale.jsonl", stale)]);
    expect(status).toBe(1);
    expect(out).toMatch(/^INVALID/);
    expect(out).toMatch(/^ {2}c1 {2}write x 2 .*├──┤$/m);
    expect(out).toMatch(/^ {2}c2 {2}read x → 1 .*├──┤$/m);
  });

  it("given --json, then one document contains the verdict and the operations", async () => {
    const { out } = await adrift(["check", file("stale.jsonl", stale), "--json"]);
    const document = JSON.parse(out);
    expect(document.verdict).toBe("invalid");
    expect(document.operations).toContainEqual(expect.objectContaining({ process: "c2", op: "read", result: 1 }));
  });

  it("given -, then it reads standard input", async () => {
    expect((await adrift(["check", "-"], { input: valid })).status).toBe(0);
    expect((await adrift(["check", "-"], { input: stale })).status).toBe(1);
  });

  it("given an empty history, then the verdict is unknown", async () => {
    const out = "UNKNOWN  The file has no operations, so nothing was checked.\n";
    expect(await adrift(["check", "-"], { input: "" })).toEqual({ status: 2, out, err: "" });
  });

  it.each([
    ["a missing file", "nowhere.jsonl", "nowhere.jsonl: there is no such file.\n"],
    ["a folder", ".", ".: that is a folder.\n"],
  ])("given %s, then an error says so, and the status is 64", async (_, given, message) => {
    expect(await adrift(["check", given])).toEqual({ status: 64, out: "", err: message });
  });

  it("given a malformed line, then the error names the line and the reason, and the status is 64", async () => {
    const { status, out, err } = await adrift(["check", file("broken.jsonl", `${valid}{"process":"c1"}\n`), "--json"]);
    expect({ status, out }).toEqual({ status: 64, out: "" });
    expect(err).toMatch(/^broken\.jsonl, line 7: "type" is missing/);
  });

  it("given several files, then each gets one line, and a refused one stops no other", async () => {
    const files = [file("a.edn", lock), file("cut.edn", lock.slice(0, -3)), "nowhere", file("stale.jsonl", stale)];
    const { status, out } = await adrift(["check", ...files]);
    expect(status).toBe(64);
    expect(out.trimEnd().split("\n")).toEqual([
      "VALID    a.edn        1 operation of 1 process: 1 ok; model mutex (inferred)",
      expect.stringMatching(/^ERROR {4}cut.edn +cut.edn, line 2: the file ends within this event/),
      "ERROR    nowhere      nowhere: there is no such file.",
      "INVALID  stale.jsonl  3 operations of 2 processes on 1 key: 3 ok",
    ]);
  });

  it("given several files and --json, then an array names each file, and an invalid one decides the status", async () => {
    const { status, out } = await adrift(["check", "-", file("stale.jsonl", stale), "--json"], { input: "" });
    expect(status).toBe(1);
    expect(JSON.parse(out)).toMatchObject([
      { file: "-", verdict: "unknown" },
      { file: "stale.jsonl", verdict: "invalid" },
    ]);
  });

  it.each([
    [["--linearizable"], /^--linearizable needs --model set-full/],
    [["--model", "long-fork"], /^The model "long-fork" cannot be checked. The models are cas-register, /],
    [["--consistency-models", "serializable,strong"], /^The consistency model "strong" cannot be checked/],
    [["--model", ":Mutex", "--consistency-models", "serializable"], /"serializable" cannot be checked here/],
  ])("given %j, then it is refused by name before a file is read", async (options, message) => {
    const { status, err } = await adrift(["check", "nowhere", ...options]);
    expect({ status, err }).toEqual({ status: 64, err: expect.stringMatching(message) });
  });
});
