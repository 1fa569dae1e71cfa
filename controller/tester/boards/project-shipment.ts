/** Chooses what boards get for an exported function: its compiled modules, its packages, and the files around it. */

import { existsSync, lstatSync, readFileSync, realpathSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { objectOr } from "../../../device/json.ts";
import { UserError } from "../../base/shell.ts";
import { foldersOf, type Project } from "../program/compile-project.ts";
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

/** Files and links to folders, by their paths on this machine. `isComplete` is false if a search gave up. */
type Selection = { readonly paths: readonly string[]; readonly isComplete: boolean };

/**
 * Packs a project in the layout that it has on this machine. What it certainly needs must fit. What it may need is sent if it
 * fits.
 *
 * @throws {UserError} if the boards cannot take what it needs
 */
export async function packProject(project: Project, name: string): Promise<Shipment> {
  const { needed, useful } = selectionsOf(project);
  let paths: readonly string[] = [];
  for (const { selection, advice } of needed) {
    paths = [...new Set([...paths, ...selection.paths])];
    if (selection.isComplete && fits(paths)) continue;
    const found = `${selection.isComplete ? "" : "more than "}${entriesOf(paths)} files and folders`;
    throw new UserError(
      `${name} needs ${found} with ${sizeOf(paths) >> 20} MiB, but boards accept ${entriesMax} with ${mibMax} MiB. ${advice}`,
    );
  }
  for (const selection of useful) {
    const more = [...new Set([...paths, ...selection.paths])];
    if (selection.isComplete && fits(more)) paths = more;
  }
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

function selectionsOf(project: Project) {
  const sources = [...project.modules];
  const imported = packagesWith(requestedBy(project.modules));
  const manifests = [...new Set(sources.flatMap(([path]) => manifestFor(path) ?? []))];
  const around = foldersOf(project).map((folder) => filesIn(folder));
  const surroundings = {
    paths: [...manifests, ...around.flatMap(({ files }) => files)],
    isComplete: around.every(({ isComplete }) => isComplete),
  };
  const needed = [{ selection: imported, advice: "These are its packages. Bundle the largest, or import less." }];
  const findsFiles = sources.some(([, source]) => source.usesOwnPath || source.hasComputedRequests);
  if (findsFiles) {
    const advice =
      "Since it looks for files beside its source, they get the working directory and the folders of its modules, with its " +
      "packages. Move the program into a folder of its own, and run the test there.";
    needed.push({ selection: surroundings, advice });
  }
  const mayReadFiles =
    findsFiles || imported.paths.length > 0 || /"(?:node:)?fs(?:\/promises)?"/.test(project.usedCode);
  // A package may load another by a name that it is given, as pino does with its transports.
  const declared = manifests.flatMap(dependenciesOf);
  const others = [...declared, ...requestedBy(project.candidates)].map((each) => packagesWith([each]));
  return { needed, useful: mayReadFiles ? [surroundings, ...others] : [] };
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
  for (const { name, from } of pending) {
    const place = foldersUpFrom(from)
      .map((folder) => join(folder, "node_modules", name))
      .find((path) => existsSync(path));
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

function fits(paths: readonly string[]): boolean {
  return entriesOf(paths) <= entriesMax && sizeOf(paths) <= mibMax << 20;
}

function entriesOf(paths: readonly string[]): number {
  return new Set(paths.flatMap(foldersUpFrom)).size;
}

function sizeOf(paths: readonly string[]): number {
  return bytesOf(paths.filter((path) => !isLink(path)));
}
