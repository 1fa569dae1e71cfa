import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { blocksOf, fileNameOf, libraryGuides, readDocument, root } from "./documents.ts";
import { useTemporaryFolder } from "./folders.fixture.ts";
import { install, pack, runIn, userEnv } from "./npm.fixture.ts";

const top = useTemporaryFolder();
const project = join(top, "project");

beforeAll(async () => {
  install(project, await pack(top));
  const packages = ["typescript", "vitest", "express", "ioredis", "@types/node"];
  for (const tool of [...packages, ".bin/tsc", ".bin/vitest"]) {
    const link = join(project, "node_modules", tool);
    rmSync(link, { recursive: true, force: true });
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(root, "node_modules", tool), link);
  }
});

test("given CommonJS, then the checker loads without require(esm), as under Jest, and otherwise exists only once", () => {
  const script = `
    const required = require("adrift-raft/check");
    const { record, calls } = required.createRecorder();
    record("get", () => 1);
    const { verdict } = required.checkModel({ initial: 1, step: (state) => ({ state, output: state }) }, calls);
    import("adrift-raft/check").then(({ ModelError }) => console.log(verdict, ModelError === required.ModelError));`;
  writeFileSync(join(project, "required.cjs"), script);
  expect(runIn(project, "node", ["--no-experimental-require-module", "required.cjs"])).toMatch(/^valid false/);
  expect(runIn(project, "node", ["required.cjs"])).toMatch(/^valid true/);
});

describe.each(libraryGuides)("given the files of %s in a project that has installed the package", (path) => {
  const cwd = join(project, basename(path, ".md"));
  const blocks = blocksOf(readDocument(path));
  const files = blocks.flatMap((block) => {
    const name = fileNameOf(block);
    return name === null ? [] : [{ name, text: block.text }];
  });

  beforeAll(() => {
    mkdirSync(cwd);
    for (const { name, text } of files) writeFileSync(join(cwd, name), text, { flag: "wx" });
  });

  test("then they compile strictly", () => {
    const sources = files.map(({ name }) => name).filter((name) => name.endsWith(".ts"));
    const strict = ["--strict", "--noUncheckedIndexedAccess", "--exactOptionalPropertyTypes", "--verbatimModuleSyntax"];
    const modules = ["--module", "nodenext", "--target", "es2023", "--types", "node", "--allowImportingTsExtensions"];
    // Vitest's own declarations do not pass these options.
    const skip = files.some(({ text }) => text.includes('from "vitest"')) ? ["--skipLibCheck"] : [];
    const options = ["--ignoreConfig", "--noEmit", ...strict, ...modules, ...skip];
    expect(runIn(cwd, "npx", ["tsc", ...options, ...sources])).toBe("");
  });

  for (const [at, { language, notes, text, after }] of blocks.entries()) {
    // `guide-postgres.system.test.ts` has the database for this command.
    if (language !== "sh" || notes.includes("postgres")) continue;
    test(`then ${text.trim()} ends as the page shows`, () => {
      const env = { ...userEnv, NO_COLOR: "1" };
      const { status, stdout, stderr } = spawnSync("sh", ["-ec", text], {
        cwd,
        env,
        encoding: "utf8",
        timeout: 300_000,
      });
      const printed = stdout + stderr;
      expect(status, printed).toBe(notes.includes("invalid") ? 1 : 0);
      const next = blocks[at + 1];
      const shown = next?.language === "text" && after.trim() === "" ? next.text : "";
      for (const line of shown.split("\n")) expect(printed).toContain(line.trim());
    });
  }
});
