/** The files of the page: for the server, and for an export. */

import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Bench, parseBench } from "../../hardware/bench.ts";
import { mutants } from "../../sim/mutants.ts";
import { findBundle } from "../base/bundled.ts";
import {
  readyBench,
  readyBenchNames,
  readyExperiment,
  readyExperimentNames,
  simulatedExperimentNames,
} from "../base/ready.ts";
import { readCourse } from "../course/syllabus/read-course.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import type { Experiment } from "../experiment/model.ts";
import type { OpenedRun } from "./film/opened.ts";
import { toPlainJson } from "./json.ts";
import { startFile } from "./links.ts";
import { sandboxBenches } from "./sandbox-benches.ts";
import { readUnlisted } from "./stories/files.ts";

/** A file of the page, with its media type. */
export type SiteFile = { readonly type: string; readonly content: string | Uint8Array };

/** The files of the page, by their names. They refer to each other by relative links. */
export type Site = ReadonlyMap<string, SiteFile>;

const bundledTypes = {
  "tab.js": "text/javascript; charset=utf-8",
  "worker.js": "text/javascript; charset=utf-8",
  "whole-worker.js": "text/javascript; charset=utf-8",
  "extras.js": "text/javascript; charset=utf-8",
  "stories.js": "text/javascript; charset=utf-8",
  "editor.js": "text/javascript; charset=utf-8",
  "labs.js": "text/javascript; charset=utf-8",
  "labs-tools.js": "text/javascript; charset=utf-8",
  "labs-judge.js": "text/javascript; charset=utf-8",
  "work.js": "text/javascript; charset=utf-8",
  "page.css": "text/css; charset=utf-8",
  "extras.css": "text/css; charset=utf-8",
  "stories.css": "text/css; charset=utf-8",
  "labs.css": "text/css; charset=utf-8",
  "manual.json": "application/json; charset=utf-8",
  "sources.json": "application/json; charset=utf-8",
  "font.woff2": "font/woff2",
  "font-license.txt": "text/plain; charset=utf-8",
} as const;

/**
 * Reads all files.
 *
 * @param opened The run that the page opens with; `null` for the first screen.
 * @param beside The run to compare it with.
 */
export async function readSite(opened: OpenedRun | null, beside: OpenedRun | null = null): Promise<Site> {
  // Imported lazily: the lab checks are slow to load, and reports do not need them.
  const { readTabLabs } = await import("./lab-files.ts");
  const labs = { type: "application/json; charset=utf-8", content: JSON.stringify(readTabLabs()) };
  return new Map([
    ...(await readPage(opened, beside)),
    ...experimentFiles(),
    ...(opened?.kind === "live" ? [[startFile, htmlFile(indexPage(null, null))] as const] : []),
    ["labs.html", htmlFile(labsPage(opened?.kind === "live" ? startFile : "index.html"))],
    ["labs.json", labs],
  ]);
}

/** Reads the files of the page itself, without those of its labs and its editor. */
export async function readPage(opened: OpenedRun | null, beside: OpenedRun | null = null): Promise<Site> {
  const folder = await findBundle({
    script: "scripts/page.mjs",
    files: Object.keys(bundledTypes),
    sources: ["controller", "device", "docs", "hardware", "sim"],
    folder: "page",
  });
  const bundled = Object.entries(bundledTypes).map(async ([name, type]): Promise<[string, SiteFile]> => {
    return [name, { type, content: await readFile(join(folder, name)) }];
  });
  return new Map([["index.html", htmlFile(indexPage(opened, beside))], ...(await Promise.all(bundled))]);
}

function htmlFile(content: string): SiteFile {
  return { type: "text/html; charset=utf-8", content };
}

/** The texts of the ready experiments, for the editor. */
function experimentFiles(): readonly (readonly [string, SiteFile])[] {
  const free = { name: "free.yaml", text: readFileSync(freeFile, "utf8") };
  const ready = [...readyExperimentNames(), ...simulatedExperimentNames()].flatMap(
    (name) => readyExperiment(name) ?? [],
  );
  // A file needs at least one client, so the editor starts from `free` instead.
  return [free, { ...free, name: "quiet.yaml" }, ...ready].map(({ name, text }) => {
    return [`experiments/${name}`, { type: "text/yaml; charset=utf-8", content: text }];
  });
}

const freeFile = new URL("free.yaml", import.meta.url);

/** The experiment without faults, in which the user causes them. */
export function readFreeExperiment(): Experiment {
  return parseExperiment(readFileSync(freeFile, "utf8"), "free.yaml");
}

/** The same without clients of its own, so that the logs contain only what the user writes. */
export function readQuietExperiment(): Experiment {
  const free = readFreeExperiment();
  const workload = { ...free.workload, clients: 0, timeoutUs: 2_000_000 };
  return { ...free, name: "quiet", description: "Nothing happens by itself. You are the only client.", workload };
}

function labsPage(home: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Labs: Adrift</title>
<link rel="home" href="${home}">
<link rel="icon" href="data:,">
<link rel="stylesheet" href="page.css">
<link rel="stylesheet" href="labs.css">
<link rel="preload" href="font.woff2" as="font" type="font/woff2" crossorigin>
<div id="page"></div>
${dataElement("course", readCourse())}
<script src="labs.js"></script>
</html>
`;
}

/** The benches and experiments that the page offers. */
export function readOffered(): { readonly benches: readonly Bench[]; readonly experiments: readonly Experiment[] } {
  const benches = readyBenchNames().flatMap((name) => {
    const file = readyBench(name);
    return file === null ? [] : [parseBench(file.text, file.name)];
  });
  const experiments = [...readyExperimentNames(), ...simulatedExperimentNames()].flatMap((name) => {
    const file = readyExperiment(name);
    return file === null ? [] : [parseExperiment(file.text, file.name)];
  });
  return {
    benches: [...benches, ...sandboxBenches()],
    experiments: [readFreeExperiment(), readQuietExperiment(), ...experiments],
  };
}

function indexPage(opened: OpenedRun | null, beside: OpenedRun | null): string {
  const brokenRules = mutants.map(({ name, consequence, service }) => ({ name, consequence, service }));
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Adrift: see how Raft works</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="page.css">
<link rel="preload" href="font.woff2" as="font" type="font/woff2" crossorigin>
<noscript>Adrift runs Raft in your browser, so it needs JavaScript.</noscript>
<div id="page"></div>
${dataElement("ready", { ...readOffered(), unlisted: readUnlisted(), mutants: brokenRules })}
${dataElement("course", readCourse())}
${opened === null ? "" : dataElement("opened", opened)}
${beside === null ? "" : dataElement("beside", beside)}
<script src="tab.js"></script>
</html>
`;
}

/** An element with data for the page's program. */
function dataElement(id: string, value: unknown): string {
  // Without "<", the text cannot end its element.
  return `<script type="application/json" id="${id}">${toPlainJson(value).replaceAll("<", "\\u003c")}</script>`;
}
