/** Collects the Go files of a Raft in the layout of MIT's course as a module named `course`, without the course's own. */

import { existsSync, statSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { skimTextFile } from "../../../../device/board/text-file.ts";
import { codeBytesMax } from "../../../base/file-system.ts";
import { goFilesIn } from "../go-build.ts";

/** The part of the module that comes from the user. */
export type RaftSources = {
  /** The text of each file, by its path in the module. The Raft is in `raft/`. */
  readonly files: ReadonlyMap<string, string>;
  /** The user's folder, by its name in the module. */
  readonly folders: ReadonlyMap<string, string>;
  /** Whether a service calls `CondInstallSnapshot`, if there is one. Not so if the folder has tests that never do, as since 2023. */
  readonly usesCondInstall: boolean;
};

type GoModule = { readonly root: string; readonly name: string; readonly text: string };

/** The Go files of the node around the Raft, with a folder for each supplied package. */
export const goFolder = fileURLToPath(new URL("../../../../device/program/mit", import.meta.url));

/** The packages that Adrift supplies, whatever path leads to them. */
export const suppliedPackages = ["labrpc", "labgob", "tester1"];

/** The course's tests, and the persister, the service and the proxy that they use. */
const ofCourse = /^(?:import\s+|\s+)"testing"$|^type (?:Persister|rfsrv|Rfproxy) struct\b/m;
const importDeclaration = /^import\s*(?:\((?:\/\/.*|[^)])*\)|.*)/gm;
/** What Go assumes without a `go.mod`. In both, a loop has one variable for all its rounds. */
const languageVersions = { withoutModule: "1.21", withoutLine: "1.16" };

/** Whether a folder has the course's `Make`. In the package `main`, it belongs to a program with glue of its own. */
export function hasCourseRaft(folder: string): boolean {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return false;
  const files = goFilesIn(folder).map((path) => withoutComments(read(path)));
  const hasMake = files.some((code) => /^func Make\(/m.test(code) && !/^package main\b/m.test(code));
  return hasMake && files.some((code) => /\bClientEnd\b/.test(code));
}

/** Reads the Raft, and the user's packages that it imports. Only the paths of imports change, so each line keeps its number. */
export function collectSources(raftFolder: string): RaftSources {
  const module = moduleAround(raftFolder);
  const files = new Map<string, string>();
  const folders = new Map([["raft", raftFolder]]);
  const leftOut: string[] = [];
  let usesOtherModules = false;
  const pathInCopy = (path: string, importer: string): string => {
    if (suppliedPackages.includes(posix.basename(path))) return `course/${posix.basename(path)}`;
    const folder = folderOf(path, importer, module);
    usesOtherModules ||= folder === null && /^[^/]+\./.test(path);
    if (folder === null) return path;
    const name = [...folders].find(([, known]) => known === folder)?.[0] ?? `package${folders.size}`;
    folders.set(name, folder);
    return `course/${name}`;
  };
  for (const [name, folder] of folders) {
    for (const path of goFilesIn(folder)) {
      const text = read(path).replaceAll("\r\n", "\n");
      if (name === "raft" && ofCourse.test(text) && !/^func Make\(/m.test(text)) {
        leftOut.push(withoutComments(text));
        continue;
      }
      const rewrite = (declaration: string) =>
        declaration.replaceAll(/\/\/.*|"([^"\n]+)"/g, (comment, imported?: string) =>
          imported === undefined ? comment : `"${pathInCopy(imported, folder)}"`,
        );
      files.set(`${name}/${basename(path)}`, text.replaceAll(importDeclaration, rewrite));
    }
  }
  const persister = persisterFor(
    raftFolder,
    [...files].flatMap(([path, text]) => (/^raft\//.test(path) ? text : [])),
  );
  if (persister !== null) files.set("raft/adrift-persister.go", persister);
  const services = leftOut.filter((text) => text.includes(".SnapshotValid"));
  const usesCondInstall = services.length === 0 || services.some((text) => text.includes(".CondInstallSnapshot("));
  return { usesCondInstall, files: new Map([...files, ...moduleFiles(module, usesOtherModules)]), folders };
}

/** Why the Raft has no snapshots, as part of a sentence; `null` if it may have them. */
export function whyNoSnapshots({ files }: RaftSources): string | null {
  const code = withoutComments([...files.values()].join("\n"));
  const [, body] = /^func \(\w+ \*Raft\) Snapshot\(\w+ int, \w+ \[\]byte\) \{\s*(.)/m.exec(code) ?? [];
  if (body === undefined || !["SnapshotValid", "SnapshotIndex"].every((field) => code.includes(field)))
    return "the Raft lacks Snapshot(index, snapshot) or its fields in ApplyMsg, which came in 2021";
  return body === "}" ? "the method Snapshot is still empty" : null;
}

/** The user's folder for the path of an import; `null` for a package of Go or of another module. */
function folderOf(path: string, importer: string, module: GoModule | null): string | null {
  const candidates: string[] = [];
  if (path.startsWith(".")) candidates.push(resolve(importer, path));
  else if (module !== null && `${path}/`.startsWith(`${module.name}/`))
    candidates.push(join(module.root, path.slice(module.name.length)));
  // Below a GOPATH, which may begin in or above the project. Go's own packages have no dot, and win there.
  else if (module === null && /^[^/]+\.|^raftapi$/.test(path))
    candidates.push(join(dirname(importer), posix.basename(path)));
  return candidates.find((folder) => existsSync(folder) && statSync(folder).isDirectory()) ?? null;
}

function moduleAround(folder: string): GoModule | null {
  const path = join(folder, "go.mod");
  if (!existsSync(path)) return dirname(folder) === folder ? null : moduleAround(dirname(folder));
  const text = read(path);
  return { root: folder, name: /^module\s+"?([^\s"]+)/m.exec(text)?.[1] ?? "", text };
}

/** Keeps the version of the language. The requirements are mostly those of the course's tests, which need no download here. */
function moduleFiles(module: GoModule | null, usesOtherModules: boolean): readonly [string, string][] {
  if (module === null) return [["go.mod", `module course\n\ngo ${languageVersions.withoutModule}\n`]];
  const version = /^go\s+(\S+)/m.exec(module.text)?.[1] ?? languageVersions.withoutLine;
  if (!usesOtherModules) return [["go.mod", `module course\n\ngo ${version}\n`]];
  const sums = join(module.root, "go.sum");
  return [
    ["go.mod", module.text.replace(/^module\s.*/m, "module course")],
    ["go.sum", existsSync(sums) ? read(sums) : ""],
  ];
}

/** Replaces a `persister.go` in the Raft's package. Many Rafts use its function `clone` too. */
function persisterFor(raftFolder: string, kept: readonly string[]): string | null {
  if (!goFilesIn(raftFolder).some((path) => /^type Persister struct\b/m.test(read(path)))) return null;
  const code = withoutComments(kept.join("\n"));
  const own = read(join(goFolder, "tester1", "adrift-persister.go"));
  const clone = "\nfunc clone(data []byte) []byte { return append([]byte{}, data...) }\n";
  const packageClause = /^package \w+/m;
  return own.replace(packageClause, packageClause.exec(code)?.[0] ?? "$&") + (/^func clone\b/m.test(code) ? "" : clone);
}

function withoutComments(code: string): string {
  return code.replaceAll(/\/\/.*|\/\*[\s\S]*?\*\/|("(?:\\.|[^"\\\n])*"|`[^`]*`|'(?:\\.|[^'\\\n])+')/g, "$1");
}

function read(path: string): string {
  return skimTextFile(path, codeBytesMax);
}
