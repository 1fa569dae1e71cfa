import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { builtInBench } from "../controller/base/built-in.ts";
import { builtCommand } from "../controller/base/command.fixture.ts";
import { checkHistory, parseEvent } from "../controller/check/index.ts";
import { hasProgram, parseProgramExperiment } from "../controller/experiment/programs/program-experiment.ts";
import { prepare } from "../controller/runs/prepare.ts";
import { parseBench } from "../hardware/bench.ts";
import {
  type Block,
  blocksOf,
  commandSections,
  commandsInText,
  commandsOf,
  endlessCommands,
  fieldsPrintedBy,
  fileNameOf,
  hardwareCommands,
  isLive,
  libraryGuides,
  liveLinesOf,
  makeFolder,
  readDocument,
  readDocuments,
  realTimeCommands,
  root,
  runCommand,
  runNodeTest,
  slowCommands,
  withAbsoluteImports,
} from "./documents.ts";

const documents = readDocuments().filter(({ path }) => !libraryGuides.includes(path));
const adrift = await builtCommand();

/** The folder in which the examples of all documents run, in order. */
const folder = makeFolder();
cpSync(join(root, "device/program/libraries"), folder, { recursive: true });
// Ignore the user's cuts on other benches.
vi.stubEnv("XDG_STATE_HOME", join(folder, "state"));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/** The last output of each command. */
const printed = new Map<string, string>();

describe("the examples of all documents, in order", () => {
  const tried = new Set<string>();
  for (const document of documents) {
    for (const block of blocksOf(document)) {
      const fileName = fileNameOf(block);
      if (fileName !== null && !isLive(block)) {
        test(`${document.path}: ${fileName} is valid`, () => {
          writeFileSync(join(folder, fileName), block.text);
          checkExample(block, fileName);
        });
      }
      for (const line of liveLinesOf(block)) tried.add(line);
      for (const command of commandsOf(block)) {
        const isNew = !tried.has(command) || /latest|\.jsonl/.test(command);
        tried.add(command);
        const isElsewhere = slowCommands.has(command) || realTimeCommands.has(command);
        // Commands with --json are tested below, with the table of their fields.
        if (isNew && !isElsewhere && !command.endsWith(" --json")) {
          test(`${document.path}: ${command}`, () => tryCommand(command, block.notes[0]));
        }
      }
    }
  }

  test("every command in running text is also tested", () => {
    const untried = documents.flatMap(({ path, text }) =>
      commandsInText({ path, text })
        .filter(
          (command) =>
            ![tried, slowCommands, realTimeCommands, endlessCommands, hardwareCommands].some((known) =>
              known.has(command),
            ),
        )
        .map((command) => `${path}: ${command}`),
    );
    expect(untried).toEqual([]);
  });

  test("the guide's slow clock shows a client with a wrong answer", () => {
    const [command = ""] = Array.from(
      readDocument("docs/guide/experiments.md").text.matchAll(/^npx .*slow-clock.*$/gm),
      String,
    );
    expect(printed.get(command)).toMatch(/✓ fails: linearizable(.*\n)+ +c\d+ +write .*\n(.*\n)* +c\d+ +read .*├─+┤/);
  });
});

describe("commands with --json", () => {
  for (const text of [...commandSections(), readDocument("docs/reference/own-nodes.md").text]) {
    const blocks = blocksOf({ path: "commands.md", text });
    for (const block of blocks) {
      const fields = fieldsPrintedBy(block);
      if (fields === null || isLive(block)) continue;
      const [command = ""] = commandsOf(block);
      test(`${command} prints these fields`, async () => {
        const history = blocks.find(({ language }) => language === "jsonl")?.text;
        if (history !== undefined) writeFileSync(join(folder, "history.jsonl"), history);
        const { out } = await runCommand(command, folder);
        expect(fields).toEqual(Object.keys(JSON.parse(out) as object).sort());
      });
    }
  }
});

describe("slow examples", () => {
  const shown = documents.flatMap(blocksOf).flatMap(commandsOf);

  test.each([...slowCommands])("%s succeeds (%s)", (command) => {
    expect(shown).toContain(command);
    // A second is enough for the test: `campaign.system.test.ts` runs hundreds of seeds, and catches all mutants.
    const shorter = command
      .replace(/--seeds \d+/, "--seeds 1")
      .replace("--minutes 10", "--minutes 0.01 --seeds 5")
      .replace("--mutant all", "--mutant all --minutes 0.02");
    const [, ...args] = shorter.split(" ").slice(1);
    const { stdout } = spawnSync(process.execPath, [adrift, ...args], {
      cwd: folder,
      encoding: "utf8",
    });
    const showsDamage = args[0] === "run" && args.includes("--mutant");
    expect(stdout).toMatch(showsDamage ? /^INVALID /m : /^CLEAN|: all caught$|^\d+ mutants: \d+ caught/m);
  });
});

describe("the examples in TypeScript", () => {
  const examples = documents.flatMap(blocksOf).filter(({ language }) => language === "ts");

  test("compile in a strict project", () => {
    const files = examples.map((example, at) => {
      const file = join(folder, `${at}-${fileNameOf(example) ?? "unnamed.ts"}`);
      writeFileSync(file, withAbsoluteImports(example.text));
      return file;
    });
    const tsc = join(root, "node_modules/typescript/lib/tsc.js");
    const options = ["--noEmit", "--strict", "--allowImportingTsExtensions", "--skipLibCheck", "--ignoreConfig"];
    const modules = ["--module", "nodenext", "--target", "es2023", "--lib", "es2023"];
    const types = ["--typeRoots", join(root, "node_modules/@types"), "--types", "node"];
    expect(
      execFileSync(process.execPath, [tsc, ...options, ...modules, ...types, ...files], { encoding: "utf8" }),
    ).toBe("");
  });
});

function checkExample({ language, text }: Block, fileName: string): void {
  switch (language) {
    case "yaml":
      if (text.includes("boards:")) expect(parseBench(text, fileName).boards.length).toBeGreaterThan(0);
      else if (hasProgram(text)) parseProgramExperiment(text, fileName);
      else checkExperiment(text, fileName);
      return;
    case "jsonl":
      checkHistory(eventsIn(text, fileName));
      return;
    case "edn":
    case "text":
    case "js":
    case "py":
    case "go":
      // The commands after it run it, or the system test of adrift test.
      return;
    case "ts":
      writeFileSync(join(folder, fileName), withAbsoluteImports(text));
      runNodeTest(join(folder, fileName));
      return;
    default:
      throw new Error(`There is no test for ${fileName} in the language ${language}.`);
  }
}

/** Checks an experiment against its bench. */
function checkExperiment(text: string, fileName: string): void {
  prepare({ name: fileName, text }, "simulated", ({ bench }) => {
    const benchFile = builtInBench(bench ?? "five-boards");
    if (benchFile === null) throw new Error(`${fileName} needs the unknown bench ${bench}.`);
    return benchFile;
  });
}

function eventsIn(text: string, fileName: string) {
  return text
    .trim()
    .split("\n")
    .map((line, at) => parseEvent(line, `${fileName}, line`, at + 1));
}

/** Runs a command and expects success without error output, or exit status 1 with the note `invalid`. */
async function tryCommand(command: string, note: string | undefined): Promise<void> {
  const { status, out, err } = await runCommand(command, folder);
  printed.set(command, out);
  expect(err).toBe("");
  expect(out).not.toBe("");
  expect(status, out).toBe(note === "invalid" ? 1 : 0);
}
