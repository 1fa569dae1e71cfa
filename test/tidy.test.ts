import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, extname, join } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { deadLinks } from "./links.fixture.ts";

const linesMax = 500;
const sourcesMax = 30;

/** Modules in which every export must have a docstring. */
const documentedModules = [
  "device/raft/",
  "device/machine/",
  "device/storage/",
  "device/replica/",
  "device/client/",
  "device/partitions/",
  "device/backup/",
  "device/gateway/",
  "device/node/",
  "device/algorithms/",
  "device/transport/",
  "device/mqtt/",
  "device/broker/",
  "device/board/",
  "sim/",
  "controller/check/",
];

/** Files that may reach standard output and error without a `Shell`. */
const directWriters = [
  // The filters themselves.
  "controller/cli/process.ts",
  "controller/base/terminal.ts",
  "device/board/main.ts",
  "controller/bench/setup/node/save-node.ts",
  // They write only fixed text, or share the terminal with another process of Adrift.
  "controller/bench/netns/enter.ts",
  "controller/bench/netns/relays.ts",
  "controller/runs/campaign/watch.ts",
  "controller/bench/cutters/leases/cut-healer.ts",
  "controller/bench/cutters/leases/cut-healer-duty.ts",
  "device/board/broker-main.ts",
  // The user's own command keeps the terminal, and a node's output is its protocol.
  "controller/bench/running/hold.ts",
  "device/program/serve.ts",
  "device/program/virtual-time/bench.cjs",
  "device/program/virtual-time/turns.cjs",
  "device/program/virtual-time/untested/main.cjs",
  // Its output goes to a node's log.
  "controller/tester/clients/http/adapter-server.ts",
  "controller/tester/programs/process/wrapper.ts",
  "controller/bench/agents/agent-process.ts",
  "controller/course/grader/grader-process.ts",
  // They keep a user's function or model from writing to them.
  "controller/tester/programs/modules/captured-output.ts",
  "controller/tester/programs/modules/in-process.ts",
  "controller/tester/programs/modules/fits-in-process.ts",
  "controller/tester/programs/modules/model-globals.ts",
];

const usersOfMathRandom = [
  // They have it in the text of a program under test.
  "controller/cli/tester/test.system.test.ts",
  "controller/course/judge/judge.system.test.ts",
  "controller/tester/boards/boards.system.test.ts",
  "controller/tester/programs/modules/function-file.test.ts",
  "controller/tester/programs/modules/in-process.test.ts",
  "device/program/virtual-time/preload.system.test.ts",
  "test/lint/purity.test.ts",
  // It chooses when to kill a real process, which no seed can repeat.
  "device/board/disk/kill.system.test.ts",
];

const root = fileURLToPath(new URL("..", import.meta.url));
const files = projectFiles().map((path) => ({ path, text: readFileSync(join(root, path), "utf8") }));
const code = files.filter(({ path }) => /\.(tsx?|[cm]js)$/.test(path));
const documents = files.filter(({ path }) => path.endsWith(".md"));

type File = (typeof files)[number];

describe("house rules", () => {
  test(`no file of code has more than ${linesMax} lines`, () => {
    const long = code.map(({ path, text }) => ({ path, lines: text.split("\n").length - 1 }));
    expect(long.filter(({ lines }) => lines > linesMax)).toEqual([]);
  });

  test(`no folder has more than ${sourcesMax} source files`, () => {
    const folders = code
      .filter(({ path }) => !isTest(path) && !/\.fixture\./.test(path))
      .map(({ path }) => dirname(path));
    const isCrowded = (folder: string): boolean => folders.filter((each) => each === folder).length > sourcesMax;
    expect([...new Set(folders)].filter(isCrowded)).toEqual([]);
  });

  test("no test is retried", () => {
    const tests = code.filter(({ path }) => /\.(?:test|suite)\.tsx?$|^vitest\./.test(path));
    expect(linesMatching(tests, /(?<!const )\bretr[y]: /)).toEqual([]);
  });

  test("property tests take their seed from test/seed.ts", () => {
    const properties = code.filter(({ path, text }) => /from "fast-check";$/m.test(text) && path !== "test/seed.ts");
    // A seed for the code under test is an arbitrary, a parameter, or part of a first argument.
    const local =
      /(?<!\(\{[^{}]*)\bseed: (?!fc\.|number|string)|(?:numRuns\b.*|, \{) seed(?:,| \})|\bseed, numRuns|configureGlobal/;
    expect(linesMatching(properties, local)).toEqual([]);
  });

  test("tests draw their cases from fast-check or createRandom, so that a run can be repeated", () => {
    const tests = code.filter(({ path }) => isTest(path) || /^test\/|\.fixture\./.test(path));
    const guarded = tests.filter(({ path }) => !usersOfMathRandom.includes(path));
    expect(linesMatching(guarded, /\bMath\.random\b/)).toEqual([]);
  });

  test("signals that may be combined come from abortedAfter, whose timer survives a garbage collection", () => {
    const combining = code.filter(
      ({ path, text }) => path.startsWith("controller/bench/cutters/") || text.includes("AbortSignal.any("),
    );
    expect(linesMatching(combining, /AbortSignal\.timeout\(/)).toEqual([]);
  });

  test("source avoids calls that fail on laptops: see docs/internals/testing.md", () => {
    const product = code.filter(({ path }) => /^(?:controller|device)\/(?!.*\.fixture\.)/.test(path) && !isTest(path));
    expect(linesMatching(product, /performance\.timeOrigin/)).toEqual([]);
  });

  test("no file contains a to-do", () => {
    expect(linesMatching(files, /\b(?:TO[D]O|FI[X]ME)\b/)).toEqual([]);
  });

  test("hints begin with `adrift` of controller/base/invocation.ts, the command as the user called it", () => {
    const product = code.filter(({ path }) => !/^test\/|invocation\.ts$/.test(path) && !isTest(path));
    expect(linesMatching(product, /npx adrift/)).toEqual([]);
  });

  test("npx cannot fetch the unrelated package `adrift` as root, over SSH, or from a copied file: use --no-install", () => {
    const texts = [...documents, ...code.filter(({ path }) => !isTest(path))];
    expect(linesMatching(texts, /\b(?:sudo|ssh|parallel) (?:[^\s`]+(?<![.,]) )*(?:npx adrift|\$\{adrift\}) /)).toEqual(
      [],
    );
    const copied = files.filter(({ path }) => /^(?:controller|device|docs|hardware)\/.*\.(?:yaml|py|sh)$/.test(path));
    expect(linesMatching(copied, /npx adrift/)).toEqual([]);
  });

  test("output passes a filter for control characters, and Adrift's own come from controller/base/terminal.ts", () => {
    const product = code.filter(({ path }) => /^(?:controller|device)\//.test(path) && !/\.fixture\./.test(path));
    const guarded = product.filter(({ path }) => !isTest(path) && !directWriters.includes(path));
    const direct =
      /\bprocess(?:\.std(?:out|err)\b(?!\.(?:isTTY|columns|on)\b)|\[)|\bstd(?:out|err)\b.*\} = process\b|"node:(?:process|console)"|(?<!["'`])\bconsole\.\w+\(|\bwriteSync\([12],|"inherit"/;
    expect(linesMatching(guarded, direct)).toEqual([]);
    expect(linesMatching(guarded, /\\(?:u001b|x1b|u\{1b\})(?:\[|\])/i)).toEqual([]);
  });

  test("paths in commands that the user may copy are quoted", () => {
    const product = code.filter(({ path }) => /^(?:controller|device)\//.test(path) && !isTest(path));
    const hint =
      /(?:\bchmod \S+|\$\{adrift\} (?:check|open|replay|run|test)|--(?:bench|keys|data)) \$\{(?!commandText|shellWord)\w*(?:[pP]ath|[fF]ile|[fF]older|join\()/;
    expect(linesMatching(product, hint)).toEqual([]);
  });

  test("no file turns off the check of types", () => {
    expect(linesMatching(code, /@ts-[n]ocheck/)).toEqual([]);
  });

  test("the types in the preload's comments have no escape from the check, which Biome cannot see there", () => {
    const preload = code.filter(({ path }) => path.endsWith(".cjs"));
    expect(linesMatching(preload, /@ts-|@\w+ \{(?:[*?]\}|.*\b(?:any|Function|Object)\b.*\})/)).toEqual([]);
  });

  test("assertions compare plain data, because differences between instances of Raft cannot be printed", () => {
    expect(
      linesMatching(code, /expect\([^)]*\braft(?:\([^)]*\))?\)\.(?:toMatchObject|toEqual|toStrictEqual)\(/),
    ).toEqual([]);
  });

  test("outside the code that Biome formats, no line ends with a space, and each file ends with one line feed", () => {
    const others = files.filter((file) => !code.includes(file));
    expect(linesMatching(others, /[ \t\r]$/)).toEqual([]);
    const unfinished = others.filter(({ text }) => text !== "" && !/[^\n]\n$/.test(text));
    expect(unfinished.map(({ path }) => path)).toEqual([]);
  });

  test("every export in these modules has a docstring", () => {
    const read = code.filter(
      ({ path }) => documentedModules.some((module) => path.startsWith(module)) && !isTest(path),
    );
    expect(read.flatMap(undocumentedExports)).toEqual([]);
  });
});

describe("documents", () => {
  test("every relative link has a target", () => {
    const paths = documents.map(({ path }) => path);
    expect(deadLinks(root, paths)).toEqual([]);
  });

  test("every test in sim/parity/README.md exists", () => {
    const parity = documents.find(({ path }) => path === "sim/parity/README.md")?.text ?? "";
    const missing = parity.split(/^In (?=`)/m).flatMap((table) => {
      const [, usualPath = ""] = /^`([^`]+)`/.exec(table) ?? [];
      return Array.from(table.matchAll(/(?:`([^`]+\.test\.ts)` )?› `([^`]+)`/g))
        .map(([, path = usualPath, name = ""]) => ({ path, name }))
        .filter(({ path, name }) => !files.some((file) => file.path === path && sourceHasName(file, name)));
    });
    expect(missing).toEqual([]);
  });

  test("every row of sim/parity/README.md names a test or a reason", () => {
    const parity = documents.find(({ path }) => path === "sim/parity/README.md")?.text ?? "";
    expect(
      tableRows(parity).filter((cells) => cells.length < 2 || cells.slice(1).every((cell) => cell === "")),
    ).toEqual([]);
  });

  test("every decision has a unique number", () => {
    const decisions = files.map(({ path }) => path).filter((path) => path.startsWith("docs/decisions/"));
    const numbers = decisions.map((path) => /^docs\/decisions\/(\d{4})-[a-z0-9-]+\.md$/.exec(path)?.[1] ?? path);
    expect(numbers.filter((number, at) => !/^\d{4}$/.test(number) || numbers.indexOf(number) !== at)).toEqual([]);
  });
});

function isTest(path: string): boolean {
  return /\.(?:test|suite)\.ts$/.test(path);
}

function linesMatching(among: readonly File[], pattern: RegExp): string[] {
  return among.flatMap(({ path, text }) =>
    text.split("\n").flatMap((line, at) => (pattern.test(line) ? [`${path}:${at + 1}: ${line.trim()}`] : [])),
  );
}

/** Exports without a docstring on the line above. Overloads share the docstring of the first. */
function undocumentedExports({ path, text }: File): string[] {
  const lines = text.split("\n");
  const documented = new Set<string>();
  return lines.flatMap((line, at) => {
    const name = /^export (?:abstract )?(?:function\*?|const|let|class|type|interface) (\w+)/.exec(line)?.[1];
    if (name === undefined || documented.has(name)) return [];
    documented.add(name);
    return /\*\/$/.test(lines[at - 1]?.trim() ?? "") ? [] : [`${path}:${at + 1}: ${line}`];
  });
}

/** Whether a test's title begins with this text. */
function sourceHasName(file: File, name: string): boolean {
  return file.text.includes(`"${name.replaceAll('"', '\\"')}`);
}

/** The rows of a document's tables, without their heads. */
function tableRows(markdown: string): string[][] {
  const lines = markdown.split("\n");
  const isRow = (line: string | undefined) => line?.startsWith("|") ?? false;
  const isRule = (line: string | undefined) => /^\|[\s:|-]+\|$/.test(line ?? "");
  const rows = lines.filter((line, at) => isRow(line) && !isRule(line) && !isRule(lines[at + 1]));
  return rows.map((row) =>
    row
      .split("|")
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
}

/** The files of the project, committed or not ignored. In an archive without Git, all files. */
function projectFiles(): string[] {
  const paths = existsSync(join(root, ".git")) ? filesByGit() : filesIn("");
  return paths.filter((path) => isText(path) && path !== "package-lock.json");
}

function filesByGit(): string[] {
  const options = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const listed = execFileSync("git", options, { cwd: root, encoding: "utf8" }).split("\0");
  return listed.filter((path) => path !== "" && existsSync(join(root, path)) && statSync(join(root, path)).isFile());
}

function filesIn(folder: string): string[] {
  const foreign = ["node_modules", "dist", "runs", "coverage"];
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (foreign.includes(entry.name)) return [];
    return entry.isDirectory() ? filesIn(`${folder}${entry.name}/`) : [`${folder}${entry.name}`];
  });
}

function isText(path: string): boolean {
  return ["", ".ts", ".tsx", ".mjs", ".cjs", ".json", ".yaml", ".md", ".txt", ".html", ".css", ".svg"].includes(
    extname(path),
  );
}
