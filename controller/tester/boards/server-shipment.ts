/** Chooses what boards get for an HTTP server: its project, the packages that it uses, and the built-in adapter. */

import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { objectOr } from "../../../device/json.ts";
import { UserError } from "../../base/shell.ts";
import { bundleAdapter } from "../clients/http/adapter.ts";
import { compileProject, hasComputedRequests, ownFilesOf, type Project } from "../programs/modules/compile-project.ts";
import {
  filesIn,
  foldersUpFrom,
  manifestFor,
  outermost,
  packageAround,
  readManifest,
} from "../programs/project-files.ts";
import { dependenciesOf, namedBy, namedIn, packagesWith, requestedBy } from "./packages.ts";
import type { Shipment } from "./protocol.ts";
import { packFiles, pathsNamedBy, unsentOf } from "./shipment.ts";
import { type Part, whyTooLarge } from "./shipment-parts.ts";

/** A board allows a server 20,000 files and folders, and it needs some for its data. */
const entriesMax = 16_000;

const sourceFile = /\.[cm]?[jt]sx?$/;

/**
 * Packs a server in the layout that it has on this machine.
 *
 * @param folder The working directory, without links.
 * @param sharesFiles Whether the boards can read this machine's files, and confine the program.
 * @param warn Gets a sentence for each part that does not fit, and that the server may not need.
 * @throws {UserError} if a part that it needs does not fit
 */
export async function packServer(
  words: readonly string[],
  folder: string,
  sharesFiles: boolean,
  warn: (text: string) => void,
): Promise<Shipment> {
  const unsent = sharesFiles ? unsentOf(pathsNamedBy(words, folder).filter(isFile)) : [];
  let paths: readonly string[] = [];
  for (const whole of await partsOf(words, folder)) {
    const part = { ...whole, paths: whole.paths.filter((path) => !unsent.includes(path)) };
    const problem = whyTooLarge(part, paths, "the server", entriesMax);
    if (problem === null) paths = [...new Set([...paths, ...part.paths])];
    else if (part.isNeeded) throw new UserError(`${problem} ${part.advice}`);
    else warn(`${problem} So it runs without ${part.name}. ${part.advice}`);
  }
  const shipment = packFiles(words, folder, [...paths, ...unsent], unsent);
  return { ...shipment, ownsOutput: true, adapter: await bundleAdapter() };
}

/** The parts that a server may use, the most important first. */
async function partsOf(command: readonly string[], folder: string): Promise<readonly Part[]> {
  const manifest = manifestFor(join(folder, "package.json"));
  const words = wordsBehind(command, manifest);
  const named = [...pathsNamedBy(command, folder), ...pathsNamedBy(words, folder).filter(isFile)];
  const own = named.filter((path) => !/[\\/]node_modules[\\/]/.test(path));
  const projects = await projectsOf(own, folder);
  const modules = projects.flatMap(ownFilesOf);
  const manifests = [...new Set([manifest, ...modules.map(manifestFor)])].filter((path) => path !== undefined);
  const commands = words.flatMap((word) => installedCommand(basename(word), folder));
  const used = packagesWith([
    ...[...named, ...commands.map((path) => realpathSync(path))].flatMap((path) => packageAround(path) ?? []),
    // As in `node --import tsx`.
    ...namedIn(JSON.stringify(words), folder),
    ...projects.flatMap((project) => requestedBy(project.modules)),
  ]);
  const folders = [folder, ...own.filter((path) => !isFile(path)), ...own.filter(isFile).map(dirname)];
  const around = outermost(folders).map((each) => filesIn(each));
  const others = [
    ...manifests.flatMap(dependenciesOf),
    ...projects.flatMap(namedBy),
    ...projects.filter(hasComputedRequests).flatMap(({ candidates }) => requestedBy(candidates)),
  ];
  return [
    {
      paths: [...own.filter(isFile), ...modules, ...manifests, ...commands, ...used.paths],
      isComplete: used.isComplete,
      name: "the files and packages that it starts with",
      advice: "Bundle it, or install a large program on each board under /opt or /usr, which are not copied.",
      isNeeded: true,
    },
    {
      paths: around.flatMap(({ files }) => files),
      isComplete: around.every(({ isComplete }) => isComplete),
      name: "the other files in its folder",
      advice: "To send those, move the server into a folder of its own, and run the test there.",
      isNeeded: false,
    },
    {
      ...packagesWith(others),
      name: "the other packages that it names",
      advice: 'If it loads one of them, move the packages that it does not need to "devDependencies".',
      isNeeded: false,
    },
  ];
}

/** The words of a command, of the shell lines in it, as after `sh -c`, and of the scripts in `package.json` that it may run. */
function wordsBehind(command: readonly string[], manifest: string | undefined): readonly string[] {
  const scripts = new Map(Object.entries(objectOr(readManifest(manifest)["scripts"])));
  const wordsOf = (line: unknown) => (typeof line === "string" ? (line.match(/[^\s"'=;&|()]+/g) ?? []) : []);
  const words = new Set([...command, ...command.flatMap(wordsOf)]);
  for (const word of words) {
    const lines = [`pre${word}`, word, `post${word}`].map((name) => scripts.get(name));
    for (const each of lines.flatMap(wordsOf)) words.add(each);
  }
  return [...words];
}

/** The JavaScript and TypeScript files among these paths, with their imports. The server itself reports an error in one. */
async function projectsOf(paths: readonly string[], folder: string): Promise<readonly Project[]> {
  const entries = [...new Set(paths)].filter((path) => sourceFile.test(path) && isFile(path));
  const results = await Promise.allSettled(entries.map((path) => compileProject({ path, name: path, folder })));
  return results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
}

/** The path of a command that a package has installed for this folder, if there is one. */
function installedCommand(name: string, folder: string): readonly string[] {
  const places = foldersUpFrom(folder).map((each) => join(each, "node_modules", ".bin", name));
  return places.filter((path) => existsSync(path) && isFile(path)).slice(0, 1);
}

function isFile(path: string): boolean {
  return statSync(path).isFile();
}
