import { hash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { entriesIn } from "../base/file-system.ts";
import { createTestShell } from "../base/shell.fixture.ts";

const shell = createTestShell();
const { adrift, folder } = shell;
afterAll(() => shell.remove());

/** A set that sends each element to the other nodes only once, so a cut loses it. */
const sendsOnce = `export default ({ id, ids, send }) => {
  const all = new Set();
  return {
    add: ({ element }) => {
      all.add(element);
      for (const other of ids) if (other !== id) send(other, { type: "tell", element });
      return {};
    },
    tell: ({ element }) => void all.add(element),
    read: () => ({ value: [...all] }),
  };
};`;

/** The data in an element of the exported page; `null` without that element. */
function dataIn(exported: string, id: string) {
  const page = readFileSync(join(folder, exported, "index.html"), "utf8");
  const [, json] = new RegExp(`<script type="application/json" id="${id}">(.*)</script>`).exec(page) ?? [];
  return json === undefined ? null : JSON.parse(json);
}

describe("adrift open", () => {
  it("prints the address, and ends with Ctrl-C", async () => {
    const { status, out } = await adrift(["open"], { interrupted: true });
    expect([status, out]).toEqual([
      0,
      expect.stringMatching(/^The page is at http:\/\/127\.0\.0\.1:\d+\/token-\w{32}\/ until Ctrl-C\.\n$/),
    ]);
  });

  it("given --export, then it writes all files of the page, which refer to each other by relative links", async () => {
    expect(await adrift(["open", "--export", "site/raft"])).toMatchObject({ status: 0, err: "" });
    const files = readdirSync(join(folder, "site/raft"));
    expect(files).toEqual(expect.arrayContaining(["index.html", "page.css", "tab.js", "worker.js", "labs-types.js"]));
    const page = readFileSync(join(folder, "site/raft/index.html"), "utf8");
    const links = Array.from(page.matchAll(/ (?:src|href)="([^"]+)"/g), ([, link]) => link);
    expect(links.filter((link) => link !== "data:,").toSorted()).toEqual(["font.woff2", "page.css", "tab.js"]);
    expect(dataIn("site/raft", "ready").experiments[0].name).toBe("free");
    expect(dataIn("site/raft", "opened")).toBe(null);
  });

  it("given a run, then the page opens with it, whatever its texts contain", async () => {
    const description = "</script><script>alert(1)</script>";
    writeFileSync(join(folder, "short.yaml"), `name: short\ndescription: "${description}"\nduration: 1s\n`);
    await adrift(["run", "short.yaml", "--seed", "7"]);
    expect((await adrift(["open", "latest", "--export", "one-run"])).status).toBe(0);
    const opened = { kind: "simulated", run: { seed: 7, mutant: null, experiment: { description } } };
    expect(dataIn("one-run", "opened")).toMatchObject(opened);
  });

  it("given a run of own nodes, then the page opens with its film: who lost which message, and the answers that contradict each other", async () => {
    writeFileSync(join(folder, "sends-once.mjs"), sendsOnce);
    await adrift(["test", "-w", "g-set", "--node-count", "3", "--nemesis", "partition", "sends-once.mjs"]);
    expect(await adrift(["open", "latest", "--export", "own"])).toMatchObject({ status: 0, err: "" });
    const { kind, run, film } = dataIn("own", "opened");
    expect([kind, run.recordedOn, run.bench.boards.length]).toEqual(["recorded", "program", 3]);
    const { contradiction, outages, boards, messageTexts, story } = film.summary;
    const [added, read] = contradiction.operations;
    expect(added.text).toMatch(/^add \d+$/);
    expect(read.text).toMatch(/^read → \[/);
    expect(outages[0]).toMatchObject({ kind: "cable", loses: "both" });
    expect(boards.flat().map(({ state }: { state: string }) => state)).not.toContain("down");
    const explaining = contradiction.messages.map((row: number) => messageTexts[film.messages.number[row]]);
    expect(new Set(explaining)).toEqual(new Set([`tell  element: ${added.text.slice(4)}`]));
    expect(story.map(({ text }: { text: string }) => text).join("\n")).toContain("which is lost: the cable was cut.");
  });

  it("given a program that did not start, then it says that there is nothing to show", async () => {
    await adrift(["test", "-w", "echo", "--", process.execPath, "-e", "0"]);
    const { status, err } = await adrift(["open", "latest"]);
    expect([status, err]).toEqual([
      64,
      expect.stringContaining("did not start as a node, so there is nothing to show"),
    ]);
  });

  it("given two runs, then the page opens with both", async () => {
    writeFileSync(
      join(folder, "cut.yaml"),
      "name: cut\nduration: 3s\nfaults:\n  - { fault: cut, target: pi-1, at: 1s, for: 1s }\n",
    );
    for (const seed of ["1", "2"]) await adrift(["run", "cut.yaml", "--seed", seed]);
    const [first = "", second = ""] = readdirSync(join(folder, "runs")).filter((name) => /-cut(-2)?$/.test(name));
    const runs = [`runs/${first}`, `runs/${second}`];
    expect(await adrift(["open", ...runs, "--export", "two-runs"])).toMatchObject({ status: 0, err: "" });
    expect(dataIn("two-runs", "opened").run).toMatchObject({ seed: 1, name: first });
    expect(dataIn("two-runs", "beside").run).toMatchObject({ seed: 2, name: second });
  });

  it.each(["g-set", "cut"])("given a truncated file of a run of %s, then the error names it", async (name) => {
    const run = join(folder, "runs", readdirSync(join(folder, "runs")).find((each) => each.endsWith(name)) ?? "");
    for (const file of ["run.json", "verdict.json", ...(name === "cut" ? [] : ["history.jsonl", "events.jsonl"])]) {
      const whole = readFileSync(join(run, file));
      writeFileSync(join(run, file), whole.subarray(0, -5));
      const { status, err } = await adrift(["open", run]);
      writeFileSync(join(run, file), whole);
      expect([status, err]).toEqual([64, expect.stringContaining(join(run, file))]);
    }
  });

  it("given a simulated run of another version, then the page shows its records", async () => {
    const file = join(folder, "runs/latest/run.json");
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), fingerprint: "another" }));
    const { status, err } = await adrift(["open", "latest", "--export", "old-run"]);
    expect([status, err]).toEqual([0, expect.stringContaining("this version of Adrift runs it differently")]);
    const { kind, run, film } = dataIn("old-run", "opened");
    expect([kind, run.recordedOn]).toEqual(["recorded", "simulated"]);
    expect(film.summary.outages).toMatchObject([{ name: "pi-1", fromUs: 1_000_000, toUs: 2_000_000 }]);
  });

  it.each([
    ["an unknown run", ["runs/gone"], "Give a folder under runs/, or latest."],
    ["three runs", ["a", "b", "c"], "give at most two"],
    ["a run and a bench", ["latest", "--bench", "three-boards"], "give either a run or --bench"],
    ["a real bench to export", ["--bench", "local", "--export", "site"], "leave out --export"],
    ["a rack without its file", ["--bench", "rack"], "Give the file that describes it"],
    ["a file as the folder", ["--export", "sends-once.mjs/site"], "this is a file, but a folder is needed"],
  ])("given %s, then the error says what to give", async (_, args, message) => {
    const { status, err } = await adrift(["open", ...args]);
    expect([status, err]).toEqual([64, expect.stringContaining(message)]);
  });
});

describe("adrift open --export into a folder with files", () => {
  const exportTo = (name: string) => adrift(["open", "--export", name]);
  const hashesIn = (name: string) =>
    Array.from(entriesIn(join(folder, name)))
      .filter(({ stats }) => stats.isFile())
      .map(({ path }) => [path, hash("sha256", readFileSync(path))]);
  /** Releases up to 0.7.0 wrote no list of their files. */
  const exportWithoutList = async (name: string) => {
    await exportTo(name);
    rmSync(join(folder, name, ".adrift-export"));
  };

  it.each([
    ["a home page", "index.html", (name: string) => mkdirSync(join(folder, name))],
    ["a file added to an export", "experiments/mine.yaml", exportTo],
    ["a file replaced in an export", "page.css", exportTo],
    ["a file added to an export without a list", "notes.html", exportWithoutList],
    ["a home page in an export without a list", "index.html", exportWithoutList],
  ])("given %s, then it names that file, and changes nothing", async (name, file, prepare) => {
    await prepare(name);
    writeFileSync(join(folder, name, file), "mine");
    const before = hashesIn(name);
    expect(await exportTo(name)).toMatchObject({ status: 64, err: expect.stringContaining(join(name, file)) });
    expect(hashesIn(name)).toEqual(before);
  });

  it("given an earlier export in a Git repository, then it replaces that", async () => {
    await adrift(["open", "--bench", "three-boards", "--export", "again"]);
    mkdirSync(join(folder, "again/.git"));
    writeFileSync(join(folder, "again/.git/HEAD"), "ref: refs/heads/main");
    expect(await exportTo("again")).toMatchObject({ status: 0, err: "" });
    expect(dataIn("again", "opened")).toBe(null);
    expect(existsSync(join(folder, "again/.git/HEAD"))).toBe(true);
  });

  it("given an export without a list, then it replaces that, and keeps a copy with any edits", async () => {
    await exportWithoutList("older");
    writeFileSync(join(folder, "older/page.css"), "mine");
    const { status, err } = await exportTo("older");
    const [, copy = ""] = /is in (.+)\. Delete/.exec(err) ?? [];
    expect([status, readFileSync(join(copy, "page.css"), "utf8")]).toEqual([0, "mine"]);
    expect(await exportTo("older")).toMatchObject({ status: 0, err: "" });
  });
});

describe("adrift demo --open", () => {
  it("given no terminal, then it ends after the demonstration, and names the command for the page", async () => {
    const { status, out } = await adrift(["demo", "--open"]);
    expect([status, out]).toEqual([0, expect.stringMatching(/in your browser, run: .*adrift open\n$/)]);
    expect(out).not.toContain("The page is at");
  });
});
