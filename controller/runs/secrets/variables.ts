/** Collects the variables that a tested program or its model may know: the environment's, and those of the project's `.env` files. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { parseEnv } from "node:util";
import { skimTextFile } from "../../../device/board/text-file.ts";
import { orElse } from "../../base/file-system.ts";

/** Where a test runs. */
export type Project = {
  /** The working folder first, then any other in which the program starts. */
  readonly folders: readonly string[];
  /** The program's command and that of `--before-each`, each as its words. */
  readonly commands?: readonly (readonly string[])[];
  readonly environment?: NodeJS.ProcessEnv;
};

/** `id` is the name. If an earlier source gives that name another value, it also has the file, as in `TOKEN:.env.local`. */
export type Variable = { readonly id: string; readonly name: string; readonly value: string };

const envFileName = /^\.env(?:rc|[._-].*)?$|\.env$|^\.dev\.vars$|^\.flaskenv$/;
/** Such a file is public, and a replay must not mistake its values for the real ones. */
const sampleName = /\b(?:example|sample|template|dist)\b/;
const namedFile =
  /(?:--env-file(?:-if-exists)?|\b(?:dotenvx?|env-cmd)\b[^;|&]*? -[ef]|dotenv_config_path|\bsource)[= ]+("[^"]+"|'[^']+'|[^\s;]+)/gi;
/** Bounds the search, since the working folder may be the home folder. */
const search = { depthMax: 3, foldersMax: 300 } as const;

/** The environment comes first, since it overrides the files. */
export function variablesOf(project: Project): readonly Variable[] {
  const { folders, environment = process.env } = project;
  const ofFiles = envFilesOf(project).map((path) => ({ path, entries: orElse(() => readEnvFile(path), []) }));
  // A model may have loaded a file into the environment, which a replay does not. The ids must be the same in both.
  const inFiles = new Set(ofFiles.flatMap(({ entries }) => entries.map((entry) => entry.join("="))));
  const own = Object.entries(environment).filter((entry) => !inFiles.has(entry.join("=")));
  const byId = new Map<string, Variable>();
  for (const { path, entries } of [{ path: "", entries: own }, ...ofFiles]) {
    const file = path && relative(folders[0] ?? "", path).replaceAll(/[^\w.-]/g, "/");
    for (const [name, value = ""] of entries) {
      if (value === "" || !/^[\w.-]+$/.test(name)) continue;
      const ids = [name, `${name}:${file}`, `${name}:${file}:raw`];
      const id = ids.find((each) => (byId.get(each)?.value ?? value) === value);
      if (id !== undefined) byId.set(id, { id, name, value });
    }
  }
  return [...byId.values()];
}

/** Node ends a value at `#` and at `\"`, and ignores `NAME: value`. Docker or dotenv do not, so their readings follow. */
function readEnvFile(path: string): readonly (readonly [string, string | undefined])[] {
  // 1Password offers `.env` as a pipe, which would block.
  if (!statSync(path).isFile()) return [];
  const text = skimTextFile(path).replaceAll(/\r\n?/g, "\n");
  const lines = text.matchAll(/^[ \t]*(?:export )?(\w+)(?:=|: )(?:([^\s"'`]\S*)|"(.*\\".*)")[ \t]*$/gm);
  const others = Array.from(lines, ([, name = "", plain, quoted]) => [name, plain ?? quoted] as const);
  return [...Object.entries(parseEnv(text)), ...others];
}

function envFilesOf({ folders, commands = [], environment = process.env }: Project): readonly string[] {
  const found = folders.flatMap((folder) => {
    const scripts = orElse(() => JSON.parse(skimTextFile(join(folder, "package.json"))).scripts, null) ?? {};
    const texts = [...commands.map((words) => words.join(" ")), ...Object.values(scripts), environment["NODE_OPTIONS"]];
    const named = texts.flatMap((text) => Array.from(String(text).matchAll(namedFile), ([, file = ""]) => file));
    // A word may be a path with spaces.
    const whole = commands.flat().flatMap((word) => /^--env-file[\w-]*=(.+)/.exec(word)?.[1] ?? []);
    const paths = [...named, ...whole, environment["DOTENV_CONFIG_PATH"] ?? ".env"];
    return [
      ...paths.map((path) => resolve(folder, path.replaceAll(/^["']|["']$/g, ""))),
      ...[...foldersBelow(folder), ...foldersAbove(folder)].flatMap(envFilesIn),
    ];
  });
  return [...new Set(found)];
}

function envFilesIn(folder: string): readonly string[] {
  const names = orElse(() => readdirSync(folder), []).filter(
    (name) => envFileName.test(name) && !sampleName.test(name),
  );
  return names.sort().map((name) => join(folder, name));
}

/** The folder itself and those below it, the nearest first. */
function foldersBelow(top: string): readonly string[] {
  const found = [{ path: top, depth: 0 }];
  for (const { path, depth } of found) {
    if (depth === search.depthMax || found.length >= search.foldersMax) break;
    for (const entry of orElse(() => readdirSync(path, { withFileTypes: true }), [])) {
      if (entry.isDirectory() && !/^\.|^(?:node_modules|runs)$/.test(entry.name))
        found.push({ path: join(path, entry.name), depth: depth + 1 });
    }
  }
  return found.slice(0, search.foldersMax).map(({ path }) => path);
}

/** Up to the top of the repository, where a monorepo has its `.env`. */
function foldersAbove(folder: string): readonly string[] {
  const parent = dirname(folder);
  return parent === folder || existsSync(join(folder, ".git")) ? [] : [parent, ...foldersAbove(parent)];
}
