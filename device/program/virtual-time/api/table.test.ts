import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { globals, modules, type Section } from "./table.cjs";

const lister = fileURLToPath(new URL("list.fixture.cjs", import.meta.url));

/** Asks a plain Node, because Vitest adds globals. */
function unknownNames(flags: readonly string[]): unknown {
  const env = { ...process.env, NODE_OPTIONS: "" };
  return JSON.parse(execFileSync(process.execPath, ["--no-warnings", ...flags, lister], { env, encoding: "utf8" }));
}

const advice = `Node.js ${process.versions.node} has names that device/program/virtual-time/api/table.cjs lacks, so programs that use them
run in real time. Find out whether each reads a clock, randomness, threads, the network or the disk. Its source is in
process.binding("natives"). If it does, simulate it and add a test to preload.system.test.ts, or list it with a reason for real time`;

test("the table has every global, module and export of this Node, also the experimental ones", () => {
  const help = execFileSync(process.execPath, ["--help"], { encoding: "utf8" });
  const flags = help.match(/(?<=^ {2})--experimental-[a-z-]+(?=\s)/gm) ?? [];
  expect(flags).not.toEqual([]);
  expect(unknownNames(["--expose-gc", ...flags]), advice).toEqual([]);
});

test("a new global, export or member is found", () => {
  const change = `import util from "node:util"; import { DatabaseSync } from "node:sqlite";
    globalThis.fresh = util.fresh = Temporal.Now.fresh = DatabaseSync.prototype.fresh = () => 1;`;
  expect(unknownNames(["--import", `data:text/javascript,${encodeURIComponent(change)}`])).toEqual(
    expect.arrayContaining([
      "globalThis.fresh",
      "globalThis.Temporal.Now.fresh",
      "sqlite.DatabaseSync.prototype.fresh",
      "util.fresh",
    ]),
  );
});

function* sectionsOf(section: Section): Generator<Section> {
  yield section;
  for (const member of Object.values(section.members ?? {})) yield* sectionsOf(member);
}

test("no name has two classes, and only real time covers names that are not listed", () => {
  for (const { members: _, realTime = {}, ...others } of [globals, ...Object.values(modules)].flatMap((each) => [
    ...sectionsOf(each),
  ])) {
    const names = [...Object.values(others), ...Object.values(realTime)].flatMap((list) => list.split(/\s+/));
    expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual([]);
    expect(Object.values(others).join()).not.toContain("*");
  }
});
