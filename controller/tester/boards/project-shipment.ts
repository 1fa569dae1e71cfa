/** Chooses what boards get for an exported function: its modules, its packages, and the files around it. */

import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import { bundle } from "../../base/child/bundle.ts";
import { removePath } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import {
  compileProject,
  foldersOf,
  hasComputedRequests,
  ownFilesOf,
  type Project,
} from "../programs/modules/compile-project.ts";
import { ownPackage } from "../programs/modules/compiled.ts";
import { launcherOf } from "../programs/modules/launcher.ts";
import { filesIn, manifestFor, portablePath } from "../programs/project-files.ts";
import { dependenciesOf, installedAt, namedBy, packagesWith, requestedBy } from "./packages.ts";
import type { Shipment } from "./protocol.ts";
import { commonFolder } from "./shipment.ts";
import { type Part, shippedFile, whyTooLarge } from "./shipment-parts.ts";

/** A board allows 5,000 files and folders, and the program needs some for its data. */
const entriesMax = 4_000;
/** The data directory is the folder above, where a file of the project must not pass for one that the node has saved. */
const top = ".program";

/**
 * Packs a project in the layout that it has on this machine.
 *
 * @param warn Gets a sentence for each part that does not fit, and that the program may not need.
 * @throws {UserError} if a part that it needs does not fit
 */
export async function packProject(project: Project, name: string, warn: (text: string) => void): Promise<Shipment> {
  let paths = loadedFiles(project);
  for (const part of partsOf(project)) {
    const problem = whyTooLarge(part, paths, name, entriesMax);
    if (problem === null) {
      paths = [...new Set([...paths, ...part.paths])];
      continue;
    }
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

/** The launcher of a project, its modules, and these other files. */
async function shipmentOf(project: Project, others: readonly string[]): Promise<Shipment> {
  const paths = [...new Set([...loadedFiles(project), ...others])];
  const root = paths.reduce(commonFolder, project.folder);
  const placeOf = (path: string) => [top, portablePath(root, path)].filter((part) => part !== "").join("/");
  const folder = placeOf(project.folder);
  const launcher = await launcherOf(project);
  const written = launcher.map(({ name, text }) => ({
    path: `${folder}/.adrift/${name}`,
    isExecutable: false,
    base64: Buffer.from(text).toString("base64"),
  }));
  const copied = paths.map((path) => shippedFile(path, placeOf(path)));
  return { command: ["node", `.adrift/${launcher[0].name}`], folder, files: [...written, ...copied], ownsOutput: true };
}

/** The parts that a project may use, the most important first. */
function partsOf(project: Project): readonly Part[] {
  const { modules, candidates } = project;
  const fewerPackages = "Bundle the largest package, or use fewer.";
  const imported = {
    ...packagesWith(requestedBy(modules)),
    name: "its packages",
    advice: fewerPackages,
    isNeeded: true,
  };
  if (!findsFiles(project) && imported.paths.length === 0 && !importsFileSystem(project)) return [];

  const around = foldersOf(project).map((folder) => filesIn(folder));
  const surroundings = {
    paths: around.flatMap(({ files }) => files),
    isComplete: around.every(({ isComplete }) => isComplete),
    name: "the files around its source",
    advice: "To send those, move the program into a folder of its own, and run the test there.",
    isNeeded: findsFiles(project),
  };
  const named = namedBy(project);
  const computed = !hasComputedRequests(project)
    ? []
    : [...manifestsOf(project).flatMap(dependenciesOf), ...requestedBy(candidates)];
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

/** What Node reads to load the user's own modules. */
function loadedFiles(project: Project): readonly string[] {
  return [...new Set([...ownFilesOf(project), ...manifestsOf(project)])];
}

function manifestsOf({ modules }: Project): readonly string[] {
  return [...new Set([...modules.keys()].flatMap((path) => manifestFor(path) ?? []))];
}

function importsFileSystem({ modules }: Project): boolean {
  const requests = [...modules.values()].flatMap((source) => source.requests);
  return requests.some(({ specifier }) => /^(?:node:)?fs(?:\/promises)?$/.test(specifier));
}

/** Whether its own modules may look for files, so that they must keep their places. */
function findsFiles({ modules }: Project): boolean {
  return [...modules.values()].some((source) => source.usesOwnPath || source.hasComputedRequests);
}
