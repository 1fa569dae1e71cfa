import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { checkHouseRules, writeCheckout } from "./checkout.fixture.ts";

const pureFiles = [
  "device/leaf.ts",
  "device/raft/pure.ts",
  "device/machine/pure.ts",
  "device/transport/pure.ts",
  "device/storage/pure.ts",
  "device/client/pure.ts",
  "device/replica/pure.ts",
  "device/partitions/pure.ts",
  "device/backup/pure.ts",
  "device/removal/pure.ts",
  "device/gateway/pure.ts",
  "device/node/pure.ts",
  "device/algorithms/pure.ts",
  "device/spelling/pure.ts",
  "hardware/pure.ts",
  "sim/pure.ts",
  "sim/deeper/pure.ts",
];

const impure: Record<string, string> = {
  "the time of day": "export const now = Date.now();",
  "the performance clock": "export const now = performance.now();",
  "a timer": "setTimeout(() => {}, 5);",
  "a microtask": "queueMicrotask(() => {});",
  "Math.random": "export const dice = Math.random();",
  "Math.random as an element": 'export const dice = Math["random"]();',
  "Math.random by destructuring": "export const { random } = Math;",
  "random bytes of the operating system": "export const bytes = crypto.getRandomValues(new Uint8Array(4));",
  "a logarithm": "export const bits = Math.log2(8);",
  "a power by name": "export const kibi = Math.pow(2, 10);",
  "a power by operator": "export const kibi = 2 ** 10;",
  "a power by assignment": "export function square(side: number): number {\n  side **= 2;\n  return side;\n}",
  "an order by locale": 'export const order = "a".localeCompare("b");',
  "an optional order by locale": 'export const order = ["a"][0]?.localeCompare("b");',
  "a format by locale": "export const text = (1).toLocaleString();",
  "an async function": "export async function later(): Promise<void> {}",
  "an async arrow function": "export const later = async () => 1;",
  "an async method": "export class Later {\n  async wait() {}\n}",
  await: "export const value = await later();\ndeclare function later(): number;",
  "a loop that waits": "for await (const each of [1]) String(each);",
  "a promise": "export const later = new Promise<void>(() => {});",
  "an import at run time": 'export const later = import("./other.ts");',
  "a module of Node": 'import { readFileSync } from "node:fs";\nexport const read = readFileSync;',
  "a module of Node without the prefix": 'import { readFileSync } from "fs";\nexport const read = readFileSync;',
  "a type of Node": 'import type { Socket } from "node:net";\nexport type Link = Socket;',
  "a package": 'import { connect } from "mqtt";\nexport const link = connect;',
  "an export of a package": 'export { connect } from "mqtt";',
  Buffer: "export const bytes = Buffer.alloc(4);",
  "Node's process": "export const name = process.argv[1];",
  "the console": 'console.log("hello");',
  fetch: 'export const page = fetch("http://localhost/");',
  TextEncoder: "export const encoder = new TextEncoder();",
  "the global object": "export const now = globalThis.Date;",
};

const pure: Record<string, string> = {
  "exact functions of Math": "export const largest = Math.max(Math.floor(1.5), Math.imul(2, 3), Math.sqrt(4));",
  "a local name that is also a global of Node": "export function at(process: string): string {\n  return process;\n}",
  "such names in a string": 'export const text = "async Date ** Math.random()";',
  Uint8Array: "export const bytes = new Uint8Array(4);",
};

const root = fileURLToPath(new URL("../..", import.meta.url));
const snippets = new Map<string, string>();
let complaints: Complaint[] = [];

type Complaint = { file: string; rule: string };

beforeAll(() => {
  for (const file of pureFiles) snippets.set(file, "export const now = Date.now() + Math.random();\n");
  for (const [name, code] of Object.entries({ ...impure, ...pure })) {
    snippets.set(snippetFile(name), `${code}\n`);
    snippets.set(snippetFile(name).replace(".ts", ".test.ts"), `${code}\n`);
  }
  snippets.set("hardware/read.ts", 'import { parse } from "yaml";\nimport { z } from "zod";\nexport { parse, z };\n');
  snippets.set("sim/read.ts", 'import { parse } from "yaml";\nimport { z } from "zod";\nexport { parse, z };\n');
  snippets.set("sim/hen.ts", 'import { egg } from "./egg.ts";\nexport const hen = () => egg;\n');
  snippets.set("sim/egg.ts", 'import { hen } from "./hen.ts";\nexport const egg = () => hen;\n');
  complaints = lint(snippets);
});

test("given two files that import each other, then the linter rejects both", () => {
  for (const file of ["sim/hen.ts", "sim/egg.ts"]) {
    expect(complaintsAbout(file, "lint/suspicious/noImportCycles"), file).toHaveLength(1);
  }
});

describe("the linter and the pure modules", () => {
  test.each(pureFiles)("given %s, when it uses a clock and randomness, then the linter rejects both", (file) => {
    expect(complaintsAbout(file, "lint/style/noRestrictedGlobals")).toHaveLength(1);
    expect(complaintsAbout(file, "purity")).toHaveLength(1);
  });

  test.each(Object.keys(impure))("given a pure module, when it uses %s, then the linter rejects it", (name) => {
    expect(purityComplaintsAbout(snippetFile(name)), impure[name]).not.toEqual([]);
  });

  test.each(Object.keys(pure))("given a pure module, when it uses %s, then the linter accepts it", (name) => {
    expect(purityComplaintsAbout(snippetFile(name)), pure[name]).toEqual([]);
  });

  test("given a test in a pure module, then it may use everything", () => {
    for (const name of Object.keys(impure)) {
      expect(purityComplaintsAbout(snippetFile(name).replace(".ts", ".test.ts")), impure[name]).toEqual([]);
    }
  });

  test("given zod and yaml, then hardware may import them and sim may not", () => {
    expect(purityComplaintsAbout("hardware/read.ts")).toEqual([]);
    expect(purityComplaintsAbout("sim/read.ts")).toHaveLength(2);
  });
});

function snippetFile(name: string): string {
  return `sim/${name.replaceAll(/\W+/g, "-")}.ts`;
}

function complaintsAbout(file: string, rule: string): Complaint[] {
  return complaints.filter((complaint) => complaint.file === file && complaint.rule === rule);
}

function purityComplaintsAbout(file: string): Complaint[] {
  return [...complaintsAbout(file, "lint/style/noRestrictedGlobals"), ...complaintsAbout(file, "purity")];
}

/** Lints files with this project's configuration, in a temporary folder. */
function lint(files: ReadonlyMap<string, string>): Complaint[] {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-purity-")));
  try {
    for (const file of ["biome.json", "package.json"]) cpSync(join(root, file), join(folder, file));
    writeCheckout(folder, files);
    const impureFiles = checkHouseRules(folder).stderr.match(/^\S+(?=:\d+: is not pure)/gm) ?? [];
    return [...runBiome(folder), ...impureFiles.map((file) => ({ file, rule: "purity" }))];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function runBiome(folder: string): Complaint[] {
  const biome = join(root, "node_modules/@biomejs/biome/bin/biome");
  const options = ["lint", "--vcs-enabled=false", "--reporter=github", "--max-diagnostics=none"];
  const { stdout } = spawnSync(process.execPath, [biome, ...options], { cwd: folder, encoding: "utf8" });
  const found = stdout.matchAll(/^::\w+ title=(?<rule>[^,]+),file=(?<file>[^,]+),/gm);
  return Array.from(found, ({ groups }) => ({
    rule: groups?.["rule"] ?? "",
    file: relative(folder, groups?.["file"] ?? "").replaceAll(sep, "/"),
  }));
}
