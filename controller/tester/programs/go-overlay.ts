/** Links the scheduler into a Go program, so that its goroutines can be delayed. The user's files stay as they are. */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { isWithin } from "../../base/file-system.ts";
import { executableEnding, type GoTool, goVersionMin } from "./go-tool.ts";

const programFolder = fileURLToPath(new URL("../../../device/program", import.meta.url));
const schedulerFolder = join(programFolder, "go/scheduler");
/** The library recognizes the scheduler's functions in a stack by this name. */
const schedulerName = "adrift_scheduler";

/** What to build, and where to put new files. */
export type OverlayJob = {
  readonly go: GoTool;
  /** The arguments of `go build` that name the program. */
  readonly inputs: readonly string[];
  /** Those of the program's build. The rewriter gets them too, so that Go compiles its own packages only once. */
  readonly flags: readonly string[];
  readonly variables: NodeJS.ProcessEnv;
  /** Keeps the rewriter from build to build. */
  readonly buildFolder: string;
  /** An empty folder for the rewritten files. */
  readonly copies: string;
};

type GoPackage = { readonly name: string; readonly folder: string; readonly files: readonly string[] };

/** Returns the arguments of `go build`; `null` if the program lacks a library for the scheduler, or cannot be parsed. */
export function overlayArguments(job: OverlayJob): readonly string[] | null {
  const { go, inputs, copies } = job;
  const packages = ownPackages(job);
  const library = findLibrary(packages);
  if (library === null) return null;

  const replaced: Record<string, string> = {};
  const newCopy = (path: string): string => {
    replaced[path] = join(copies, `${Object.keys(replaced).length}-${basename(path)}`);
    return replaced[path];
  };
  const module = go.module ?? { path: "program", folder: go.folder };
  if (go.module === null) writeFileSync(newCopy(join(go.folder, "go.mod")), `module program\n\ngo ${goVersionMin}\n`);
  const scheduler = `${module.path}/${schedulerName}`;
  for (const name of readdirSync(schedulerFolder))
    replaced[join(module.folder, schedulerName, `adrift-${name}`)] = join(schedulerFolder, name);
  const link = join(library.owner.folder, "adrift-scheduler.go");
  const linking = `import s "${scheduler}"\n\nfunc init() { adriftScheduler = s.Scheduler{} }\n`;
  writeFileSync(newCopy(link), `package ${library.owner.name}\n\n${linking}`);

  const isOfUser = (path: string): boolean => path !== library.path && !/^adrift[.-]/.test(basename(path));
  const rewritten = packages.map(({ files }) =>
    Object.fromEntries(files.filter(isOfUser).map((path) => [path, newCopy(path)])),
  );
  if (!rewrite(job, { scheduler, packages: rewritten })) return null;
  const overlay = join(copies, "overlay.json");
  writeFileSync(overlay, JSON.stringify({ Replace: replaced }));
  const isListed = inputs[0] !== "." && library.owner.folder === go.folder;
  return [`-overlay=${overlay}`, ...inputs, ...(isListed ? [`./${basename(link)}`] : [])];
}

/** The program's packages, without Go's own and those in the module cache, which no overlay may replace. */
function ownPackages({ go, inputs, flags, variables }: OverlayJob): readonly GoPackage[] {
  const format = '{{if not .Standard}}{{.Name}}\t{{.Dir}}\t{{join .GoFiles "\\t"}}{{end}}';
  const { isOk, lines } = go.run(["list", ...flags, "-deps", "-f", format, ...inputs], { variables });
  return (isOk ? lines : []).flatMap((line) => {
    const [name = "", folder = "", ...names] = line.split("\t");
    const isOwn = folder !== "" && !isWithin(folder, go.moduleCache);
    return isOwn ? [{ name, folder, files: names.filter(Boolean).map((file) => join(folder, file)) }] : [];
  });
}

function findLibrary(packages: readonly GoPackage[]): { readonly owner: GoPackage; readonly path: string } | null {
  // `go list` prints a package after those that it imports.
  for (const owner of packages.toReversed()) {
    for (const path of owner.files) {
      if (readFileSync(path, "utf8").includes("\nvar adriftScheduler ")) return { owner, path };
    }
  }
  return null;
}

function rewrite({ go, flags, variables, buildFolder }: OverlayJob, task: object): boolean {
  const rewriter = join(buildFolder, `rewriter${executableEnding()}`);
  const source = join(programFolder, "go/rewriter/main.go");
  if (!go.run(["build", ...flags, "-o", rewriter, source], { variables }).isOk) return false;
  const env = { ...process.env, GORACE: "atexit_sleep_ms=0" };
  return spawnSync(rewriter, { input: JSON.stringify(task), env, windowsHide: true }).status === 0;
}
