/**
 * Without a terminal, npx installs a missing package and runs it without asking. On npm, `adrift`, `tsc` and `biome` are unrelated
 * packages. So whatever may run unattended needs `npx --no-install`.
 */

import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { blocksOf, type Document, fileNameOf, readDocument, root } from "./documents.ts";

/** The start of a command that may fetch a package, in a shell or as a list of words. */
const fetching = /\b(?:npx|npm exec|npm x)(?:", "| )(?!--no-install\b)[\w@-]|\b(?:bunx|pnpx|(?:pnpm|yarn) dlx) /;
/** Options and operators that are meant for scripts. */
const scripted = / --(?:json|junit|yes)\b| (?:[|&>]|\d>)|\$\(/;
const scriptedSection = /\b(?:CI|cron|systemd|scripts?)\b/;

test("no workflow, script or template can fetch a package", () => {
  const files = trackedFiles(".ci", ".github", "hardware", "*.sh", "*.service", "*.yaml", "*.py", "package.json");
  const scripts = files.filter(({ path }) => !path.endsWith(".md"));
  const found = scripts.flatMap(({ path, text }) =>
    text.split("\n").flatMap((line) => (fetching.test(line) && !/^\s*#/.test(line) ? `${path}: ${line}` : [])),
  );
  expect(found).toEqual([]);
});

test("an example can fetch a package only if a person types it, whom npx asks first", () => {
  expect(trackedFiles("*.md").flatMap(unattendedExamples)).toEqual([]);
});

test.each([
  "## Run it in CI\n```sh\nnpx adrift demo\n```",
  "```sh\nnpx adrift run cut-leader \\\n  --junit results.xml\n```",
  "```sh\nnpx adrift demo > log\n```",
  "```console\n$ sudo npx adrift demo\n```",
  "```sh nightly.sh\nnpx adrift demo\n```",
  "```yaml\n- run: npx adrift demo\n```",
  '```python\nrun(["npx", "adrift", "heal"])\n```',
  "```sh\nnpx tsc\n```",
  "Format it with `npx biome check`.",
])("this example is found: %j", (text) => {
  expect(unattendedExamples({ path: "docs/guide/new.md", text })).toHaveLength(1);
});

/** The files that mention a way to run packages. */
function trackedFiles(...patterns: readonly string[]): readonly Document[] {
  const search = ["grep", "-IlzE", "npx|npm|bunx|dlx", "--", ...patterns, ":!CHANGELOG.md"];
  return execFileSync("git", search, { cwd: root, encoding: "utf8" }).split("\0").slice(0, -1).map(readDocument);
}

function unattendedExamples({ path, text }: Document): readonly string[] {
  // Contributors work in a checkout, which has these tools.
  const typed = /^docs\/(?:guide|labs|reference)\//.test(path)
    ? /^(?:\w+=\w+ )*npx adrift\b/
    : /^(?:\w+=\w+ )*npx (?:adrift|vitest)\b/;
  const isTyped = (line: string) =>
    typed.test(line) &&
    !fetching.test(line.replace(typed, "")) &&
    !scripted.test(line.replaceAll(/"[^"]*"|'[^']*'/g, ""));
  const found = text.split(/^(?=##+ )/m).flatMap((section) => {
    const isForPeople = !scriptedSection.test(section.split("\n", 1).join());
    const inBlocks = blocksOf({ path, text: section }).flatMap((block) => {
      const isPrompt = isForPeople && ["sh", "console", "text"].includes(block.language) && fileNameOf(block) === null;
      const lines = block.text.replaceAll("\\\n", "").split("\n");
      return lines.map((line) => line.replace(/^\$ |\s+#.*/g, "")).filter((line) => !(isPrompt && isTyped(line)));
    });
    const prose = section.replaceAll(/^```.*?^```$/gms, "");
    const inText = Array.from(prose.matchAll(/`([^`]+)`/g), ([, span = ""]) => span).filter((span) => !isTyped(span));
    return [...inBlocks, ...inText].filter((line) => fetching.test(line));
  });
  return found.map((line) => `${path}: ${line}`);
}
