/** Reads the documents, runs their examples, and generates parts of them. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Stream } from "../controller/base/shell.ts";
import { createCommandLine } from "../controller/cli/command-line.ts";
import { labsOf } from "../controller/course/syllabus/course.ts";
import { readCourse } from "../controller/course/syllabus/read-course.ts";
import { damageOf } from "../controller/experiment/damage.ts";
import { allMutants } from "../sim/mutants.ts";

export const root = fileURLToPath(new URL("..", import.meta.url));

export type Document = { readonly path: string; readonly text: string };

/** All documents, README.md first. */
export function readDocuments(): readonly Document[] {
  const inDocs = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".md"))
    .map((path) => `docs/${path.replaceAll("\\", "/")}`)
    .sort();
  return ["README.md", "CONTRIBUTING.md", ...inDocs].map(readDocument);
}

/** The sections of the command reference, in the order of its index. */
export function commandSections(): readonly string[] {
  const pages = new Set(readDocument("docs/reference/commands.md").text.match(/commands\/\w+\.md/g));
  return [...pages].flatMap((page) => readDocument(`docs/reference/${page}`).text.split(/^## /m).slice(1));
}

/** The commands that `adrift --help` lists, except `help` itself. */
export function commandsInHelp(help: string): readonly string[] {
  return help.match(/(?<=^ {2})(?!help )[a-z]+(?= {2})/gm) ?? [];
}

/** The pages whose examples need the installed package. `library.system.test.ts` runs them. */
export const libraryGuides = [
  "docs/guide/check-your-system.md",
  "docs/guide/own-api.md",
  "docs/guide/own-machine.md",
  "docs/guide/host-raft.md",
  "docs/reference/library.md",
];

export function readDocument(path: string): Document {
  return { path, text: readFileSync(join(root, path), "utf8") };
}

/**
 * A fenced block. `notes` are the words after the language, such as a file name. `after` is the text up to the next
 * block.
 */
export type Block = {
  readonly language: string;
  readonly notes: readonly string[];
  readonly text: string;
  readonly after: string;
};

export function blocksOf({ text }: Document): readonly Block[] {
  const found = [...text.matchAll(/^```(\S+)([^\n]*)\n(.*?)^```$/gms)];
  return found.map(({ 0: whole, 1: language = "", 2: notes = "", 3: body = "", index }, at) => ({
    language,
    notes: notes.split(" ").filter((note) => note !== ""),
    text: body,
    after: text.slice(index + whole.length, found[at + 1]?.index),
  }));
}

/** The file name in a block's notes; `null` if there is none. */
export function fileNameOf({ notes }: Block): string | null {
  return notes.find((note) => note.includes(".")) ?? null;
}

/** Replaces imports of a TypeScript example from this project, so that it also compiles outside this checkout. */
export function withAbsoluteImports(source: string): string {
  return source
    .replaceAll('from "./', `from "${root}`)
    .replaceAll('from "adrift-raft/check"', `from "${root}controller/check/index.ts"`)
    .replaceAll('from "adrift-raft/node"', `from "${root}device/program/index.ts"`);
}

/** Whether a block needs running boards. A system test runs these blocks. */
export function isLive({ notes }: Block): boolean {
  return notes.includes("live");
}

/** The commands of a live block, without comments. */
export function liveLinesOf(block: Block): readonly string[] {
  if (block.language !== "sh" || !isLive(block)) return [];
  const joined = block.text.replaceAll("\\\n", " ");
  return joined
    .split("\n")
    .map((line) => line.replace(/\s+#.*$/, ""))
    .filter((line) => line.trim() !== "");
}

/** The `npx adrift` commands of a block, without comments and `--no-install`. */
export function commandsOf(block: Block): readonly string[] {
  if (block.language !== "sh" || isLive(block)) return [];
  const lines = block.text.split("\n").map((line) => line.replace(/\s+#.*$/, ""));
  return lines
    .map((line) => line.replace(/^npx --no-install /, "npx "))
    .filter((line) => line.startsWith("npx adrift "));
}

/** Commands in running text, except patterns, which contain capitals or brackets. */
export function commandsInText({ text }: Document): readonly string[] {
  const spans = Array.from(text.matchAll(/`(npx adrift [^`]+)`/g), ([, command = ""]) => command);
  return spans.filter((command) => !/[A-Z<]/.test(command));
}

/** Slow commands with the reason. `documents.system.test.ts` runs them. */
export const slowCommands: ReadonlyMap<string, string> = new Map([
  ["npx adrift fuzz --seeds 5", "it loads the program again on every core"],
  ["npx adrift fuzz --seeds 1000", "a campaign of a thousand seeds takes a minute"],
  ["npx adrift fuzz --minutes 10", "it runs for ten minutes"],
  ["npx adrift fuzz --mutant all", "some mutants take hundreds of seeds"],
  ["npx adrift run figure-8 --mutant commits-an-old-term-by-counting", "it runs until a client gets a wrong answer"],
  ["npx adrift fuzz --mutant votes-twice-in-a-term", "it shrinks the faults by many runs"],
  ["npx adrift fuzz --mutant forgets-its-vote-at-restart", "it shrinks the faults by many runs"],
]);

/** Experiments in real time, which other tests would disturb. System tests of benches and labs run them. */
export const realTimeCommands: ReadonlySet<string> = new Set([
  "npx adrift bench --vs etcd",
  "npx adrift lab 19 --bench local",
  "npx adrift run cut-leader --bench local",
  "npx adrift run cut-leader --bench local:two-switches",
  "npx adrift run cut-leader --bench netns",
  "npx adrift test -w lin-kv --bench local --node-count 3 --time-limit 5 --nemesis partition -- python3 raft.py",
  // The release test runs this bench.
  "npx adrift run cut-leader --bench qemu",
  "npx adrift run my-labs/03-cut-the-leaders-cable/cut.yaml --bench local",
]);

/** Commands that run until Ctrl-C. Their own system tests run them. */
export const endlessCommands: ReadonlySet<string> = new Set(["npx adrift fuzz --watch", "npx adrift lab 19 --open"]);

/** Commands that need hardware. Other tests run them with stand-ins. */
export const hardwareCommands: ReadonlySet<string> = new Set([
  "npx adrift doctor",
  "npx adrift doctor --try-cut",
  "npx adrift panel",
  "npx adrift panel --bench rack:bench.yaml",
  "npx adrift deploy --bench bench.yaml",
]);

/** The fields of a command's JSON document, from the table after its block; `null` without a table. */
export function fieldsPrintedBy({ notes, after }: Block): readonly string[] | null {
  return notes.includes("json") ? firstCells(after, "field of the document") : null;
}

/** The rows of all tables whose first column is called `head`. */
export function rowsOf(markdown: string, head: string): readonly (readonly string[])[] {
  const tables = markdown.split(/\n\n|^<!-- .* -->$/m).filter((part) => part.trimStart().startsWith(`| ${head} |`));
  return tables.flatMap((table) =>
    table
      .trim()
      .split("\n")
      .slice(2)
      .map((row) => row.split(/(?<!\\)\|/).slice(1, -1))
      .map((cells) => cells.map((cell) => cell.trim())),
  );
}

/** The quoted names in the first column of such tables, sorted. */
export function firstCells(markdown: string, head: string): readonly string[] {
  return rowsOf(markdown, head)
    .flatMap(([first = ""]) => quoted(first))
    .sort();
}

/** The texts in backquotes. */
export function quoted(text: string): readonly string[] {
  return Array.from(text.matchAll(/`([^`]+)`/g), ([, inside = ""]) => inside);
}

/** Creates a folder in which the examples run. */
export function makeFolder(): string {
  return realpathSync(mkdtempSync(join(tmpdir(), "adrift-documents-")));
}

export type Ended = { readonly status: number; readonly out: string; readonly err: string };

/** Runs a command in this process, because starting another takes longer than most commands. */
export async function runCommand(command: string, folder: string): Promise<Ended> {
  const written = { out: "", err: "" };
  const streamTo = (name: "out" | "err"): Stream => ({
    write: (text) => {
      written[name] += text;
    },
    isTerminal: false,
    isColoured: false,
    isClosed: false,
    columns: 100,
  });
  const commandLine = createCommandLine({
    out: streamTo("out"),
    err: streamTo("err"),
    input: (async function* () {})(),
    folder,
    commandLine: command.replace(/^npx /, ""),
    noteInterruption: () => ({ isRequested: false }),
  });
  const status = await commandLine.execute(command.split(" ").slice(2));
  return { status, ...written };
}

// Generated parts, between `<!-- name -->` and `<!-- /name -->`

/** The text between the two marks of a generated part. */
export function generatedPart({ path, text }: Document, name: string): string {
  const [, part] = new RegExp(`<!-- ${name} -->\n(.*?)<!-- /${name} -->`, "s").exec(text) ?? [];
  if (part === undefined) throw new Error(`${path} has no part <!-- ${name} -->.`);
  return part;
}

/** The run in README.md: the demo's timeline and verdict. */
export function demoPicture(printed: string): string {
  const [, timeline, ...rest] = printed.split("\n\n");
  const verdict = rest.find((part) => part.startsWith("VALID "));
  if (verdict === undefined) throw new Error(`The demo's output has no line with "VALID":\n${printed}`);
  return `\`\`\`text\n${timeline}\n\n${verdict}\n\`\`\`\n`;
}

/** The table of labs in docs/labs/README.md. */
export function labTable(): string {
  const rows = labsOf(readCourse()).map(({ lab, title, minutes }) => {
    return `| ${lab?.number} | [${title}](${lab?.name}/README.md) | ${minutes} |\n`;
  });
  return `| lab | title | minutes |\n| --- | --- | --- |\n${rows.join("")}`;
}

/** The tables of mutants in docs/reference/invariants.md: those with an experiment, then the others by the rule that they break. */
export function mutantTables(): string {
  const shown = ["| mutant | breaks | experiment | what a client observes |", "| --- | --- | --- | --- |"];
  const othersBySection = new Map<string, readonly string[]>();
  for (const { name, section, replication } of allMutants) {
    const label = `\`${name}\`${replication === undefined ? "" : ` (${replication})`}`;
    const damage = damageOf(name);
    if (damage === null) othersBySection.set(section, [...(othersBySection.get(section) ?? []), label]);
    else shown.push(`| ${label} | ${section} | \`${damage.experiment}\` | ${damage.observed} |`);
  }
  const others = [...othersBySection]
    .sort(([one], [other]) => one.localeCompare(other, "en", { numeric: true }))
    .map(([section, labels]) => `| ${section} | ${labels.join(", ")} |`);
  return [...shown, "", "| breaks | mutants without an experiment |", "| --- | --- |", ...others, ""].join("\n");
}

/** Runs a TypeScript file as a Node test. Throws with its output if it fails. */
export function runNodeTest(file: string): void {
  execFileSync(process.execPath, [file], { cwd: root, encoding: "utf8", stdio: "pipe" });
}
