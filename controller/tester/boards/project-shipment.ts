/** Chooses what boards get for an exported function: its compiled modules, its packages, and the files around it. */

import { existsSync, lstatSync, mkdtempSync, readFileSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import { objectOr } from "../../../device/json.ts";
import { bundle } from "../../base/child/bundle.ts";
import { removePath } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import { compileProject, foldersOf, type Project } from "../program/compile-project.ts";
import { ownPackage } from "../program/compiled.ts";
import { launcherOf } from "../program/launcher.ts";
import { filesIn, foldersUpFrom, manifestFor, portablePath, readManifest } from "../program/project-files.ts";
import type { Shipment } from "./protocol.ts";
import { bytesOf, commonFolder, mibMax } from "./shipment.ts";

/** A board allows 5,000 files and folders, and the program needs some for its data. */
const entriesMax = 4_000;
/** The data directory is the folder above, where a file of the project must not pass for one that the node has saved. */
const top = ".program";
/** Hidden files, secrets, other packages, and what only editors and browsers read. */
const leftOutOfPackages =
  /^(?:\..*|node_modules|.*\.(?:pem|password|map|d\.[cm]?ts)|(?:readme|changelog|history)\.md)$/i;

/** A string that might be the name of a package, or a path within one. */
const packageName = /"(?!adrift-raft\b)((?:@[\w.-]+\/)?[a-z][\w.-]*)(?:\/[\w./-]+)?"/g;

/** Files and links to folders, by their paths on this machine. `isComplete` is false if a search gave up. */
type Selection = { readonly paths: readonly string[]; readonly isComplete: boolean };

/** A part of a project. Its `name` and `advice` are for the message that it does not fit. */
type Part = Selection & { readonly name: string; readonly advice: string; readonly isNeeded: boolean };

/**
 * Packs a project in the layout that it has on this machine.
 *
 * @param warn Gets a sentence for each part that does not fit, and that the program may not need.
 * @throws {UserError} if a part that it needs does not fit
 */
export async function packProject(project: Project, name: string, warn: (text: string) => void): Promise<Shipment> {
  let paths: readonly string[] = [];
  for (const part of partsOf(project)) {
    const more = [...new Set([...paths, ...part.paths])];
    const [entries, bytes] = [new Set(more.flatMap(foldersUpFrom)).size, bytesOf(more.filter((path) => !isLink(path)))];
    if (part.isComplete && entries <= entriesMax && bytes <= mibMax << 20) {
      paths = more;
      continue;
    }
    const problem =
      `With ${part.name}, ${name} has ${part.isComplete ? "" : "more than "}${entries} files and folders with ${bytes >> 20} MiB, ` +
      `but boards accept ${entriesMax} with ${mibMax} MiB.`;
    if (part.isNeeded && !findsFiles(project)) {
      warn(`${problem} So it is bundled, and packages cannot find files of their own.`);
      return await packBundled(project, name);
    }
    if (part.isNeeded) throw new UserError(`${problem} ${part.advice}`);
    warn(`${problem} So it runs without ${part.name}. ${part.advice}`);
  }
  return await shipmentOf(project, paths);
}

/** Sends only the code that the program reaches, as one module. */
async function packBundled({ entry }: Project, name: string): Promise<Shipment> {
  const text = await bundle({ entryPoints: [entry], external: [ownPackage] }).catch((error: unknown) => {
    throw new UserError(`${name} cannot be bundled for boards: ${messageOf(error)}`, { cause: error });
  });
  const folder = mkdtempSync(join(tmpdir(), "adrift-program-"));
  try {
    const path = join(folder, "program.mjs");
    writeFileSync(path, text);
    return await shipmentOf(await compileProject({ path, name, folder }), []);
  } finally {
    removePath(folder);
  }
}

/** The launcher of a project, and these files. */
async function shipmentOf(project: Project, paths: readonly string[]): Promise<Shipment> {
  const root = [...paths, ...project.modules.keys()].reduce(commonFolder, project.folder);
  const placeOf = (path: string) => [top, portablePath(root, path)].filter((part) => part !== "").join("/");
  const folder = placeOf(project.folder);
  const launcher = await launcherOf(project);
  const written = launcher.map(({ name, text }) => ({
    path: `${folder}/.adrift/${name}`,
    isExecutable: false,
    base64: Buffer.from(text).toString("base64"),
  }));
  const copied = paths.map((path) =>
    isLink(path)
      ? { path: placeOf(path), isExecutable: false, base64: "", link: portablePath(dirname(path), realpathSync(path)) }
      : {
          path: placeOf(path),
          isExecutable: (statSync(path).mode & 0o100) !== 0,
          base64: readFileSync(path, "base64"),
        },
  );
  return { command: ["node", `.adrift/${launcher[0].name}`], folder, files: [...written, ...copied], ownsOutput: true };
}

/** The parts that a project may use, the most important first. */
function partsOf(project: Project): readonly Part[] {
  const { entry, modules, candidates, usedCode } = project;
  const fewerPackages = "Bundle the largest package, or use fewer.";
  const imported = {
    ...packagesWith(requestedBy(modules)),
    name: "its packages",
    advice: fewerPackages,
    isNeeded: true,
  };
  if (!findsFiles(project) && imported.paths.length === 0 && !/"(?:node:)?fs(?:\/promises)?"/.test(usedCode)) return [];

  const manifests = [...new Set([...modules.keys()].flatMap((path) => manifestFor(path) ?? []))];
  const around = foldersOf(project).map((folder) => filesIn(folder));
  const surroundings = {
    paths: [...manifests, ...around.flatMap(({ files }) => files)],
    isComplete: around.every(({ isComplete }) => isComplete),
    name: "the files around its source",
    advice: "To send those, move the program into a folder of its own, and run the test there.",
    isNeeded: findsFiles(project),
  };
  // A package may load another by a name that it is given, as pino does with its transports.
  const names = new Set([...usedCode.matchAll(packageName)].map(([, name = ""]) => name));
  const named = [...names].filter((name) => !isBuiltin(name)).map((name) => ({ name, from: dirname(entry) }));
  const computed = candidates.size === 0 ? [] : [...manifests.flatMap(dependenciesOf), ...requestedBy(candidates)];
  const others = new Map([...named, ...computed].map((each) => [installedAt(each), each]));
  others.delete(undefined);
  const guessed = [...others.values()].map((each) => ({
    ...packagesWith([each]),
    name: `the package ${each.name}`,
    advice: "That matters only if it loads this package.",
    isNeeded: false,
  }));
  return [imported, surroundings, ...guessed];
}

/** Whether its own modules may look for files, so that they must keep their places. */
function findsFiles({ modules }: Project): boolean {
  return [...modules.values()].some((source) => source.usesOwnPath || source.hasComputedRequests);
}

/** A package's name, and the folder from which Node looks for it. */
type Dependency = { readonly name: string; readonly from: string };

/** The packages that modules name, also through an alias in `tsconfig.json` or `package.json`. */
function requestedBy(modules: Project["modules"]): readonly Dependency[] {
  const found = [...modules].flatMap(([path, { requests }]) =>
    requests.flatMap(({ specifier, target }) => {
      const [, from, name] = /^(.*)[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(target ?? "") ?? [];
      if (from === undefined || name === undefined || isBuiltin(specifier)) return [];
      return [from, dirname(path)].map((folder) => ({ name, from: folder }));
    }),
  );
  return [...new Map(found.map((each) => [JSON.stringify(each), each])).values()];
}

function dependenciesOf(manifest: string): readonly Dependency[] {
  const { dependencies, optionalDependencies, peerDependencies } = readManifest(manifest);
  return [dependencies, optionalDependencies, peerDependencies]
    .flatMap((list) => Object.keys(objectOr(list)))
    .filter((name) => name !== "adrift-raft" && !name.startsWith("@types/"))
    .map((name) => ({ name, from: dirname(manifest) }));
}

/** The files of packages and of all that they depend on, with the links that lead to them, as pnpm and workspaces make. */
function packagesWith(dependencies: readonly Dependency[]): Selection {
  const paths = new Set<string>();
  const folders = new Set<string>();
  const pending = [...dependencies];
  let isComplete = true;
  for (const dependency of pending) {
    const place = installedAt(dependency);
    if (place === undefined) continue;
    const folder = realpathSync(place);
    const [link] = foldersUpFrom(place).filter(isLink).slice(-1);
    if (link !== undefined) paths.add(link);
    if (folders.has(folder)) continue;
    folders.add(folder);
    // A workspace is the user's own folder, with the user's own secrets.
    const found = /[\\/]node_modules[\\/]/.test(folder) ? filesIn(folder, leftOutOfPackages) : filesIn(folder);
    for (const file of found.files) paths.add(file);
    isComplete &&= found.isComplete;
    pending.push(...dependenciesOf(join(folder, "package.json")));
  }
  return { paths: [...paths], isComplete };
}

function isLink(path: string): boolean {
  return lstatSync(path).isSymbolicLink() && statSync(path).isDirectory();
}

function installedAt({ name, from }: Dependency): string | undefined {
  return foldersUpFrom(from)
    .map((folder) => join(folder, "node_modules", name))
    .find((path) => existsSync(path));
}
