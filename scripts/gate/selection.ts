/**
 * Selects the slow and system tests of the gate that a change can affect. The quick tests always run, since some read all files.
 *
 * A changed file affects its module, and every module that may import an affected one. A test runs if it is about an affected
 * module. For example, only `runs` and `cli` may import the page, so a change to the page runs the tests of these three, but not the
 * campaign. Nearly everything imports Raft, so a change to it runs nearly everything. Any other change, such as one to a dependency, a
 * script or a fixture, runs the whole gate.
 */

import { gate } from "../../test/groups.ts";
import { contains, folderOf, isForTests, modules, sourceFolders } from "../lint/modules.ts";
import { codeIn, isCode, readSource } from "../lint/source.ts";

/** A test file, and the part of the gate that runs it. */
export type GateTest = { readonly part: string; readonly file: string };

/** `because` is a changed file whose effect is unknown. */
export type Selection =
  { readonly kind: "all"; readonly because: string } | { readonly kind: "some"; readonly tests: readonly GateTest[] };

/** The command, which imports all other modules. A test that is about it runs after any change to a module. */
const command = "controller/cli";

/** The modules through which system tests reach their subject. */
const entrances = [command, "controller/runs"];

/**
 * The module that the system tests in a folder are about; without an entry, the command. Their imports do not show this, because they
 * start processes.
 */
const systemSubjects: Readonly<Record<string, string>> = {
  "controller/bench": "controller/bench",
  "controller/cli/members": "controller/bench",
  "controller/cli/tester": "controller/tester",
  "controller/course": "controller/course",
  "controller/experiment": "controller/experiment",
  "controller/tester": "controller/tester",
  "device/board": "controller/bench",
  "device/program": "controller/tester",
  "test/kafka": "controller/bench",
  "test/labs": "controller/course",
  "test/plain-node": "controller/tester",
  "test/pull.system.test.ts": "controller/bench",
  "test/real-servers": "controller/tester",
  "test/redis": "controller/bench",
  "test/upgrades": "controller/bench",
  "test/zookeeper": "controller/bench",
};

/** It checks that each test file belongs to a part. */
const testOfGroups = "test/groups.system.test.ts";

/** @param changed the paths of all files that were added, modified or deleted */
export function selectTests(changed: readonly string[]): Selection {
  const changedTests = changed.filter(isTest);
  const changedModules = new Set<string>();
  for (const path of changed.filter((each) => !isTest(each))) {
    const module = moduleChangedBy(path);
    if (module === undefined) return { kind: "all", because: path };
    changedModules.add(module);
  }
  const affected = withImporters(changedModules);
  const hasChangedEntrance = entrances.some((module) => changedModules.has(module));
  const isAffected = ({ part, file }: GateTest): boolean => {
    if (changedTests.includes(file) || (file === testOfGroups && changedTests.length > 0)) return true;
    if (part === "slow") return subjectsOfSlowTest(file).some((module) => affected.has(module));
    return hasChangedEntrance || affected.has(subjectOfSystemTest(file));
  };
  return { kind: "some", tests: gateTests().filter(isAffected) };
}

/** All slow and system tests of the gate. */
export function gateTests(): readonly GateTest[] {
  const slow = [...sourceFolders, "test"].flatMap(codeIn).filter((file) => file.endsWith(".slow.test.ts"));
  return [{ name: "slow", files: slow }, ...gate].flatMap(({ name, files }) =>
    files.map((file) => ({ part: name, file })),
  );
}

function moduleChangedBy(path: string): string | undefined {
  // Any test may use a fixture, also without an import.
  if (isForTests(path)) return undefined;
  if (contains("docs/labs", path)) return "controller/course";
  // The page contains the manual.
  if (path.endsWith(".md") || /^docs\/.*\.(?:svg|png|gif)$/.test(path)) return "controller/page";
  return folderOf(modules, path);
}

/** These modules, and all that may import them, directly or through others. */
function withImporters(changed: ReadonlySet<string>): ReadonlySet<string> {
  const affected = new Set(changed);
  for (const imported of affected) {
    for (const [module, entries] of Object.entries(modules)) {
      // An entry names a module, a part of one, or a top folder with several.
      if (entries.some((entry) => folderOf(modules, entry) === imported || contains(entry, imported)))
        affected.add(module);
    }
  }
  return affected;
}

function subjectOfSystemTest(file: string): string {
  return Object.entries(systemSubjects).find(([folder]) => contains(folder, file))?.[1] ?? command;
}

/** The test's own module, and those that it or its fixtures import. Tests may import more than their module may. */
function subjectsOfSlowTest(test: string): readonly string[] {
  const reached = new Set([test]);
  for (const file of reached) {
    if (isForTests(file) && isCode(file)) for (const { target } of readSource(file).imports) reached.add(target);
  }
  return [folderOf(modules, test) ?? command, ...[...reached].flatMap((file) => folderOf(modules, file) ?? [])];
}

function isTest(path: string): boolean {
  return path.endsWith(".test.ts");
}
