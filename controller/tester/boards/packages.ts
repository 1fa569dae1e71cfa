/** Finds the installed packages that a program uses, and their files. */

import { existsSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { objectOr } from "../../../device/json.ts";
import type { Project } from "../programs/modules/compile-project.ts";
import { filesIn, foldersUpFrom, packageAround, readManifest } from "../programs/project-files.ts";
import { isLink, type Selection } from "./shipment-parts.ts";

/** Hidden files, secrets, other packages, and what only editors and browsers read. */
const leftOutOfPackages =
  /^(?:\..*|node_modules|.*\.(?:pem|password|map|d\.[cm]?ts)|(?:readme|changelog|history)\.md)$/i;

/** A string that might be the name of a package, or a path within one. */
const packageName = /"(?!adrift-raft\b)((?:@[\w.-]+\/)?[a-z][\w.-]*)(?:\/[\w./-]+)?"/g;

/** A package's name, and the folder from which Node looks for it. */
export type Dependency = { readonly name: string; readonly from: string };

/** The packages that modules name, also through an alias in `tsconfig.json` or `package.json`. */
export function requestedBy(modules: Project["modules"]): readonly Dependency[] {
  const found = [...modules].flatMap(([path, { requests }]) =>
    requests.flatMap(({ target }) => {
      const around = packageAround(target ?? "");
      return around === null ? [] : [around, { name: around.name, from: dirname(path) }];
    }),
  );
  return [...new Map(found.map((each) => [JSON.stringify(each), each])).values()];
}

/** The packages that a text may name. A package may load another by a name that it is given, as pino does with its transports. */
export function namedIn(code: string, from: string): readonly Dependency[] {
  const names = new Set([...code.matchAll(packageName)].map(([, name = ""]) => name));
  return [...names].filter((name) => !isBuiltin(name)).map((name) => ({ name, from }));
}

/** The packages that a project's modules may name. */
export function namedBy({ entry, modules }: Project): readonly Dependency[] {
  return namedIn([...modules.values()].map(({ printed }) => printed).join("\n"), dirname(entry));
}

/** The packages that a `package.json` needs at run time. */
export function dependenciesOf(manifest: string): readonly Dependency[] {
  const { dependencies, optionalDependencies, peerDependencies } = readManifest(manifest);
  return [dependencies, optionalDependencies, peerDependencies]
    .flatMap((list) => Object.keys(objectOr(list)))
    .filter((name) => name !== "adrift-raft" && !name.startsWith("@types/"))
    .map((name) => ({ name, from: dirname(manifest) }));
}

/** The files of packages and of all that they depend on, with the links that lead to them, as pnpm and workspaces make. */
export function packagesWith(dependencies: readonly Dependency[]): Selection {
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

/** The folder in which Node finds a package. */
export function installedAt({ name, from }: Dependency): string | undefined {
  return foldersUpFrom(from)
    .map((folder) => join(folder, "node_modules", name))
    .find((path) => existsSync(path));
}
