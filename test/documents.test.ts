import { readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { targetWords } from "../controller/experiment/file/target.ts";
import { descriptions } from "../device/gateway/redis/connections/table.ts";
import { rules } from "../device/raft/index.ts";
import {
  commandSections,
  commandsInHelp,
  demoPicture,
  firstCells,
  generatedPart,
  labTable,
  makeFolder,
  mutantTables,
  quoted,
  readDocument,
  readDocuments,
  root,
  rowsOf,
  runCommand,
} from "./documents.ts";
import { faultTables } from "./fault-tables.ts";

const documents = readDocuments();
const ownNodes = readDocument("docs/reference/own-nodes.md");
const invariants = readDocument("docs/reference/invariants.md");

const folder = makeFolder();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("the documents agree with the code", () => {
  test("the run in README.md is from the demo's output (otherwise: node test/write-documents.ts)", async () => {
    const { out } = await runCommand("npx adrift demo", folder);
    expect(generatedPart(readDocument("README.md"), "demo")).toBe(demoPicture(out));
  });

  test("the list of labs agrees with their lab.yaml (otherwise: node test/write-documents.ts)", () => {
    expect(generatedPart(readDocument("docs/labs/README.md"), "labs")).toBe(labTable());
  });

  test("the list of mutants agrees with sim/mutants.ts (otherwise: node test/write-documents.ts)", () => {
    expect(generatedPart(invariants, "mutants")).toBe(mutantTables());
  });

  test.each(faultTables())("%s has the current %s (otherwise: node test/write-documents.ts)", (path, name, table) => {
    expect(generatedPart(readDocument(path), name)).toBe(table);
  });

  test("the list of invariants is complete", () => {
    const [, onBoards = "", inTheWorld = ""] = invariants.text.split(/^## /m);
    const pattern = /"([^"\n]+)",\s*(?:\(\) =>|detail\))/g;
    const checked = ["device/raft", "device/replica"].flatMap((folder) => namesIn(folder, pattern));
    expect(firstCells(onBoards, "invariant")).toEqual(checked.sort());
    const simulated = namesIn("sim", /(?:(?:report|wrong)\(\s*|invariant: )"([^"]+)"/g);
    expect(firstCells(inTheWorld, "invariant")).toEqual(simulated);
    expect(firstCells(inTheWorld, "demand")).toEqual(namesIn("sim", /demand: "([^"]+)"/g));
  });

  test("the list of the cache's commands is complete", () => {
    const rows = rowsOf(readDocument("docs/reference/cache.md").text, "group");
    const names = rows.flatMap(([, names = ""]) => quoted(names).map((name) => name.toLowerCase()));
    expect(names.sort()).toEqual([...descriptions.keys()].sort());
  });

  test("every name beside a link to a source file occurs in that file", () => {
    const missing = documents.flatMap(({ path, text }) =>
      Array.from(text.matchAll(/\]\(([^)#]+\.ts)\): ((?:`[^`]+`(?:, )?)+)/g)).flatMap(([, link = "", names = ""]) => {
        const source = readFileSync(join(root, dirname(path), link), "utf8");
        return quoted(names)
          .filter((name) => !source.includes(name))
          .map((name) => `${path}: ${name} is not in ${link}`);
      }),
    );
    expect(missing).toEqual([]);
  });

  test("all rules in divergence.md and the guide exist, and the guide contains all rules", () => {
    const named = Array.from(readDocument("docs/divergence.md").text.matchAll(/rule `(\w+)`/g), ([, name]) => name);
    expect(named.filter((name) => !Object.keys(rules).includes(name ?? ""))).toEqual([]);
    const guide = readDocument("docs/guide/experiments.md").text;
    expect(Object.keys(rules).filter((name) => !guide.includes(`\`${name}\``))).toEqual([]);
  });
});

describe("the reference of files agrees with the schemas", () => {
  const bench = schemaOf("hardware/bench.schema.json");
  const experiment = schemaOf("controller/experiment/experiment.schema.json");
  const page = (name: string): string => readDocument(`docs/reference/files/${name}.md`).text;
  const experimentPart = ["experiment", "workloads", "faults"].map(page).join("\n");
  const [fieldsPart = ""] = experimentPart.split(/^## /m);

  test("bench.yaml and experiment.yaml have these fields", () => {
    expect(firstCells(page("bench"), "field")).toEqual(fieldsOf(bench));
    expect(firstCells(fieldsPart, "field")).toEqual(fieldsOf(experiment));
    expect(firstCells(experimentPart, "`workload`")).toEqual(fieldsOf(experiment.properties?.["workload"]));
    expect(firstCells(experimentPart, "`raft`")).toEqual(fieldsOf(experiment.properties?.["raft"]));
  });

  test("the table of targets is complete", () => {
    expect(firstCells(experimentPart, "`target`")).toEqual([...targetWords].sort());
  });

  test("the table of faults is complete, with fields and durations", () => {
    const kinds = experiment.properties?.["faults"]?.items?.oneOf ?? [];
    const common = ["fault", "at", "every", "until", "times", "for", "target"];
    const written = rowsOf(experimentPart, "`fault`");
    expect(written.map(([kind = ""]) => quoted(kind)[0])).toEqual(kinds.map(kindOf));
    for (const kind of kinds) {
      const [, , hits, own = "", lasts] = written.find(([name = ""]) => quoted(name)[0] === kindOf(kind)) ?? [];
      const names = fieldsOf(kind);
      expect(names.filter((name) => !common.includes(name) && !quoted(own).includes(name))).toEqual([]);
      expect(lasts).toBe(kind.required?.includes("for") ? "`for`" : "a moment");
      expect(hits !== "").toBe(names.includes("target"));
    }
  });
});

describe("the reference of commands agrees with the command", () => {
  /** Similar commands share a section. */
  const sections = commandSections().map((text) => ({ names: text.slice(0, text.indexOf("\n")).split(", "), text }));

  test("each command has a section, and a row in the index", async () => {
    const { out } = await runCommand("npx adrift --help", folder);
    const names = [...commandsInHelp(out)];
    expect(sections.flatMap((section) => section.names)).toEqual(names);
    expect(firstCells(readDocument("docs/README.md").text, "command")).toEqual(names.sort());
  });

  test("the help lists each command under a task, on one line, and starts with the learner's", async () => {
    const { out } = await runCommand("npx adrift --help", folder);
    expect(commandsInHelp(out).slice(0, 2)).toEqual(["demo", "lab"]);
    expect(out).not.toMatch(/^Commands:|^ {3}/m);
  });

  test.each(sections.flatMap(({ names, text }) => names.map((name) => [name, text] as const)))(
    "%s has these options",
    async (name, section) => {
      const { out } = await runCommand(`npx adrift ${name} --help`, folder);
      const options = Array.from(out.matchAll(/^ {2}(--[a-z-]+(?: <[\w.]+>)?)/gm), ([, option = ""]) => option);
      expect(optionsOf(name, name === "test" ? ownNodes.text : section)).toEqual(options.sort());
    },
  );
});

/** The options of a command in its section. A column `of` names the commands of an option, or `all`. */
function optionsOf(name: string, section: string): readonly string[] {
  const rows = rowsOf(section, "option").filter(([, of = "", ...meaning]) => {
    return meaning.length === 0 || of === "all" || quoted(of).includes(name);
  });
  return rows.flatMap(([first = ""]) => quoted(first)).sort();
}

// Schemas, sources

/** All different matches of a pattern in the sources below a folder, without tests, sorted. */
function namesIn(path: string, pattern: RegExp): readonly string[] {
  const all = readdirSync(join(root, path), { recursive: true, encoding: "utf8" });
  const sources = all.filter((file) => /^[^.]+\.ts$/.test(file));
  const texts = sources.map((file) => readFileSync(join(root, path, file), "utf8"));
  return [...new Set(texts.flatMap((text) => Array.from(text.matchAll(pattern), ([, name = ""]) => name)))].sort();
}

type Schema = {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly oneOf?: readonly Schema[];
  readonly required?: readonly string[];
  readonly const?: string;
};

function schemaOf(path: string): Schema {
  return JSON.parse(readFileSync(join(root, path), "utf8")) as Schema;
}

function fieldsOf(schema: Schema | undefined): readonly string[] {
  return Object.keys(schema?.properties ?? {}).sort();
}

function kindOf(schema: Schema): string | undefined {
  return schema.properties?.["fault"]?.const;
}
