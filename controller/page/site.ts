/** The files of the page: for the server, and for an export. */

import { readFileSync } from "node:fs";
import { type Bench, parseBench } from "../../hardware/bench.ts";
import { mutants } from "../../sim/mutants.ts";
import {
  builtInBench,
  builtInBenchNames,
  builtInExperiment,
  builtInExperimentNames,
  simulatedExperimentNames,
} from "../base/built-in.ts";
import { readCourse } from "../course/syllabus/read-course.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import type { Experiment } from "../experiment/model.ts";
import { readLabsBundle, readPageBundle, type Site, type SiteFile } from "./bundles.ts";
import type { OpenedRun } from "./film/opened.ts";
import { dataElement, htmlFile } from "./html.ts";
import { startFile } from "./links.ts";
import { readOnce } from "./read-once.ts";
import { sandboxBenches } from "./sandbox-benches.ts";
import { readUnlisted } from "./stories/files.ts";

export type { Site, SiteFile };

/** A site whose files may take time to read. */
export type LazySite = { get(name: string): SiteFile | undefined | Promise<SiteFile | undefined> };

/** The time that a browser gets to show the first screen, before the labs compete with it for the CPU. */
const headStartMs = 3_000;

/**
 * Reads all files.
 *
 * @param opened The run that the page opens with; `null` for the first screen.
 * @param beside The run to compare it with.
 */
export async function readSite(opened: OpenedRun | null, beside: OpenedRun | null = null): Promise<Site> {
  const [page, labsBundle, { readTabLabs }] = await Promise.all([
    readPage(opened, beside),
    readLabsBundle(),
    // Imported lazily: the lab checks are slow to load, and reports do not need them.
    import("./lab-files.ts"),
  ]);
  const labs = { type: "application/json; charset=utf-8", content: JSON.stringify(readTabLabs()) };
  return new Map([
    ...page,
    ...labsBundle,
    ...experimentFiles(),
    ...(opened?.kind === "live" ? [[startFile, htmlFile(indexPage(null, null))] as const] : []),
    ["labs.html", htmlFile(labsPage(opened?.kind === "live" ? startFile : "index.html"))],
    ["labs.json", labs],
  ]);
}

/** Reads the page now, and its labs and its editor a moment later, or at the first request for them. */
export async function readSiteLazily(opened: OpenedRun): Promise<LazySite> {
  const page = await readPage(opened);
  const readWhole = readOnce(() => readSite(opened));
  // After a failure, the request that needs the files tries again and reports the reason.
  setTimeout(() => readWhole().catch(() => undefined), headStartMs).unref();
  return { get: async (name) => page.get(name) ?? (await readWhole()).get(name) };
}

/** Reads the files of the page itself, without those of its labs and its editor. */
export async function readPage(opened: OpenedRun | null, beside: OpenedRun | null = null): Promise<Site> {
  return new Map([["index.html", htmlFile(indexPage(opened, beside))], ...(await readPageBundle())]);
}

/** The texts of the built-in experiments, for the editor. */
function experimentFiles(): readonly (readonly [string, SiteFile])[] {
  const free = { name: "free.yaml", text: readFileSync(freeFile, "utf8") };
  const builtIn = [...builtInExperimentNames(), ...simulatedExperimentNames()].flatMap(
    (name) => builtInExperiment(name) ?? [],
  );
  // A file needs at least one client, so the editor starts from `free` instead.
  return [free, { ...free, name: "quiet.yaml" }, ...builtIn].map(({ name, text }) => {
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
  const benches = builtInBenchNames().flatMap((name) => {
    const file = builtInBench(name);
    return file === null ? [] : [parseBench(file.text, file.name)];
  });
  const experiments = [...builtInExperimentNames(), ...simulatedExperimentNames()].flatMap((name) => {
    const file = builtInExperiment(name);
    return file === null ? [] : [parseExperiment(file.text, file.name)];
  });
  return {
    benches: [...benches, ...sandboxBenches()],
    experiments: [readFreeExperiment(), readQuietExperiment(), ...experiments],
  };
}

/** Cached, because it takes parsing every built-in bench and experiment. */
let embeddedElement: string | undefined;

function indexPage(opened: OpenedRun | null, beside: OpenedRun | null): string {
  const brokenRules = mutants.map(({ name, consequence, service }) => ({ name, consequence, service }));
  embeddedElement ??= dataElement("ready", { ...readOffered(), unlisted: readUnlisted(), mutants: brokenRules });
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
${embeddedElement}
${dataElement("course", readCourse())}
${opened === null ? "" : dataElement("opened", opened)}
${beside === null ? "" : dataElement("beside", beside)}
<script src="tab.js"></script>
</html>
`;
}
