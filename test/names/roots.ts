/** Where the public names of a checkout are. */

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { createTestShell, type TestShell } from "../../controller/base/shell.fixture.ts";
import { boardFile } from "../../device/board/configuration/configuration-schema.ts";
import { allMutants } from "../../sim/mutants.ts";
import { commandsInHelp, root } from "../documents.ts";
import { type Member, type Owner, ownerOf, ownerOfNames } from "./tree.ts";
import type { Types } from "./types.ts";

/** The files in controller/cli that print the JSON documents of each command. */
const printers = {
  bench: ["speed/bench.ts"],
  check: ["check.ts"],
  "cut, heal, partition": ["local/faults.ts"],
  deploy: ["rack/deploy.ts"],
  doctor: ["rack/doctor.ts"],
  flash: ["cards/flash-relay.ts"],
  fuzz: ["fuzz.ts", "campaign/test-mutants.ts"],
  "get, put, cas, append, add, delete": ["client/operate.ts"],
  identify: ["rack/identify.ts"],
  init: ["keys/init.ts"],
  lab: ["lab/lab.ts", "lab/class.ts"],
  plan: ["plan/plan.ts"],
  replay: ["replay.ts", "tester/replay.ts"],
  run: ["run.ts", "plan/dry-run.ts"],
  status: ["client/status.ts"],
  test: ["tester/run-plan.ts"],
  tree: ["client/tree.ts"],
  watch: ["client/display.ts"],
};

/** All public names. They can be read until `types` is closed. */
export async function publicNames(types: Types): Promise<readonly Member[]> {
  const documents = Object.entries(printers).map(
    ([command, files]): Member => [
      `JSON of ${command}`,
      ...files.flatMap((file) => types.documentsOf(`controller/cli/${file}`)),
    ],
  );
  const board = z.toJSONSchema(boardFile, { io: "input", unrepresentable: "any" });
  return [
    ["adrift", await commands()],
    ...documents,
    ...entryPoints().map(([name, file]): Member => [name, types.exportsOf(file)]),
    ["bench.yaml", keysOf(JSON.parse(read("hardware/bench.schema.json")))],
    ["experiment.yaml", keysOf(JSON.parse(read("controller/experiment/experiment.schema.json")))],
    ["board.yaml", keysOf(board)],
    ["ready benches", yamlFilesIn("hardware/benches")],
    ["ready experiments", yamlFilesIn("controller/experiment/built-in")],
    ["mutants", ownerOfNames(allMutants.map(({ name }) => name))],
    ["topics", topics()],
    ["metrics", ownerOfNames(read("device/board/telemetry/metrics.ts").match(/(?<=")adrift_\w+/g) ?? [])],
  ];
}

/** The commands, with the flags and their choices, as `--help` shows them. */
async function commands(): Promise<Owner> {
  const shell = createTestShell();
  try {
    return await helpOf(shell, []);
  } finally {
    shell.remove();
  }
}

async function helpOf(shell: TestShell, command: readonly string[]): Promise<Owner> {
  const { out } = await shell.adrift([...command, "--help"]);
  const itemsOf = (title: string) =>
    out
      .split(`\n${title}:\n`)[1]
      ?.split("\n\n")[0]
      ?.split(/\n(?= {2}\S)/) ?? [];
  const members = itemsOf("Options").flatMap((item) => {
    const choices = ownerOfNames(item.split("(choices:")[1]?.match(/(?<=")[\w-]+(?=")/g) ?? []);
    const [flags = ""] = item.trim().split(/ {2}| [<[]|\n/);
    return flags.split(", ").map((flag): Member => [flag, choices]);
  });
  for (const item of command.length === 0 ? commandsInHelp(out) : itemsOf("Commands")) {
    const [name = ""] = item.trim().split(/\s/);
    if (name !== "help") members.push([name, await helpOf(shell, [...command, name])]);
  }
  return ownerOf(members);
}

/** The name and the source file of each module that the package exports. */
function entryPoints(): readonly (readonly [string, string])[] {
  const entry = z.union([z.string(), z.object({ default: z.string() })]);
  const { exports } = z.object({ exports: z.record(z.string(), entry) }).parse(JSON.parse(read("package.json")));
  return Object.entries(exports).flatMap(([path, target]) =>
    typeof target === "string"
      ? []
      : [[`adrift-raft${path.slice(1)}`, target.default.replace(/^\.\/dist\/(.*)\.js$/, "$1.ts")] as const],
  );
}

/** The keys and the fixed values of a JSON Schema. */
function keysOf(schema: unknown): Owner {
  const members = (part: unknown): readonly Member[] => {
    const fields = Object.fromEntries(entriesOf(part));
    const values = [fields["const"], fields["enum"]].flat().filter((value) => typeof value === "string");
    const elements = [fields["items"], fields["additionalProperties"]].filter((each) => typeof each === "object");
    return [
      ...values.map((value): Member => [`"${value}"`]),
      ...entriesOf(fields["properties"]).map(([key, inner]): Member => [key, keysOf(inner)]),
      ...elements.map((inner): Member => ["[]", keysOf(inner)]),
      ...[fields["oneOf"] ?? [], fields["anyOf"] ?? [], fields["allOf"] ?? []].flat().flatMap(members),
    ];
  };
  return ownerOf(members(schema));
}

function entriesOf(value: unknown): readonly [string, unknown][] {
  return typeof value === "object" && value !== null ? Object.entries(value) : [];
}

function topics(): Owner {
  const api = z.object({ channels: z.record(z.string(), z.object({ address: z.string() })) });
  const { channels } = api.parse(parse(read("docs/reference/asyncapi.yaml")));
  return ownerOfNames(Object.values(channels).map(({ address }) => address));
}

function yamlFilesIn(folder: string): Owner {
  const files = readdirSync(join(root, folder), { recursive: true, encoding: "utf8" });
  return ownerOfNames(files.filter((file) => file.endsWith(".yaml")).map((file) => basename(file, ".yaml")));
}

function read(file: string): string {
  return readFileSync(join(root, file), "utf8");
}
