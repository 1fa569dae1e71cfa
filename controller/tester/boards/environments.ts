/** Python's virtual environments. They contain their own absolute path, so boards on this machine use them in place. */

import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { orElse } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import { environmentAround, foldersUpFrom, isEnvironment, portablePath } from "../programs/project-files.ts";
import type { Shipment, ShippedFile } from "./protocol.ts";
import { isOfSystem } from "./shipment.ts";

/** Where a command starts, and its variable `PATH`, which has the activated environment. */
export type CommandPlace = { readonly words: readonly string[]; readonly folder: string; readonly searchPath: string };

/** Adds the environments that a command names, that lie in its folder, or that are activated. */
export function withEnvironments(shipment: Shipment, place: CommandPlace): Shipment {
  const { words, folder, searchPath } = place;
  const inFolder = namesIn(folder).map((name) => join(folder, name));
  const linked = [...new Set([...inFolder.filter(isEnvironment), ...environmentsNamedBy(words, folder)])];
  const environments = [...linked, ...activatedIn(searchPath)];
  if (environments.length === 0) return shipment;
  const folders = environments.flatMap((each) => [each, ...interpretersOf(each), ...editablesOf(each, folder)]);
  const linkTo = (target: string): ShippedFile[] => {
    const path = portablePath("/top", join("/top", shipment.folder, portablePath(folder, target)));
    return path === "" || path.startsWith("../") ? [] : [{ path, isExecutable: false, base64: "", link: target }];
  };
  return {
    ...shipment,
    files: [...shipment.files, ...linked.flatMap(linkTo)],
    sharedFolders: [...new Set([...folders.map((path) => realpathSync(path)), ...folders])].toSorted(),
  };
}

/** For a rack, whose boards cannot read this machine's files. @throws {UserError} if the command names an environment */
export function checkEnvironmentsForRack({ words, folder, searchPath }: CommandPlace, warn: (text: string) => void) {
  const problem = (environment: string) =>
    `The boards of a rack cannot use the virtual environment ${environment}. Create one under /opt on each board, and ` +
    "name it in the command, as in /opt/venv/bin/python.";
  const named = environmentsNamedBy(words, folder).find((path) => !isOfSystem(path, folder));
  if (named !== undefined) throw new UserError(problem(named));
  const [command = ""] = words;
  const activated = activatedIn(searchPath).find((path) => existsSync(join(path, "bin", command)));
  if (activated !== undefined && !isOfSystem(activated, folder)) warn(problem(activated));
}

/** Also looks into shell lines, as after `sh -c`. */
function environmentsNamedBy(words: readonly string[], folder: string): readonly string[] {
  const all = [...words, ...words.flatMap((word) => word.split(/[\s"'=;&|()]+/))];
  return all
    .filter((word) => /[/\\]/.test(word))
    .flatMap((word) => environmentAround(resolve(folder, word), folder) ?? []);
}

function activatedIn(searchPath: string): readonly string[] {
  return searchPath.split(delimiter).filter(isAbsolute).map(dirname).filter(isEnvironment);
}

/** The installation of Python on which an environment is based. That of uv or pyenv lies in the user's home. */
function interpretersOf(environment: string): readonly string[] {
  const [, home] = /^home *= *(.+)$/m.exec(textOf(join(environment, "pyvenv.cfg"))) ?? [];
  const real = orElse(() => dirname(realpathSync(join(environment, "bin", "python"))), undefined);
  const prefixes = [home, real].flatMap((bin) => (bin === undefined ? [] : dirname(bin)));
  const hasLibrary = (prefix: string) => librariesOf(prefix).some((library) => existsSync(join(library, "os.py")));
  return prefixes.filter((prefix) => dirname(prefix) !== prefix && prefix !== "/usr" && hasLibrary(prefix));
}

/** The project's folders that `pip install -e` or uv have put on Python's path. */
function editablesOf(environment: string, folder: string): readonly string[] {
  const pathFiles = librariesOf(environment)
    .map((library) => join(library, "site-packages"))
    .flatMap((packages) => namesIn(packages).map((name) => join(packages, name)))
    .filter((path) => path.endsWith(".pth"));
  const lines = pathFiles.flatMap((path) => textOf(path).split(/\r?\n/));
  return lines.filter((line) => isAbsolute(line) && foldersUpFrom(line).includes(folder) && namesIn(line).length > 0);
}

function librariesOf(prefix: string): readonly string[] {
  const names = namesIn(join(prefix, "lib")).filter((name) => /^(?:python|pypy)\d/.test(name));
  return names.map((name) => join(prefix, "lib", name));
}

function namesIn(folder: string): readonly string[] {
  return orElse(() => readdirSync(folder), []);
}

function textOf(path: string): string {
  return orElse(() => readFileSync(path, "utf8"), "");
}
