/** The import rules. A module is a source folder; `npm run lint` checks every import against these tables. */

import { dirname } from "node:path/posix";

/** For each folder, what it imports besides itself: files, folders, or with `/*` the files directly in a folder. */
type Rules = Readonly<Record<string, readonly string[]>>;

const advice = "Move the code, or see scripts/lint/modules.ts.";

/** The files directly in `device`. */
const leaves = "device/*";

const device: Rules = {
  [leaves]: [],
  "device/raft": [],
  "device/machine": [leaves],
  "device/transport": [leaves, "device/raft/types.ts", "device/raft/messages.ts", "device/raft/options.ts"],
  "device/storage": [leaves, "device/raft/types.ts"],
  "device/client": [leaves, "device/transport"],
  "device/replica": [leaves, "device/raft", "device/storage", "device/machine", "device/transport"],
  "device/partitions": [leaves, "device/storage", "device/machine"],
  "device/removal": [leaves, "device/storage/disk.ts", "device/machine"],
  "device/gateway": [
    leaves,
    "device/storage/disk.ts",
    "device/machine",
    "device/client",
    "device/transport",
    "device/partitions",
    "device/removal",
  ],
  "device/backup": [
    leaves,
    "device/raft",
    "device/storage",
    "device/machine",
    "device/transport",
    "device/replica/data-directory",
    "device/partitions",
  ],
  "device/node": [leaves],
  "device/algorithms": [leaves, "device/node"],
  "device/program": ["device/node", "device/algorithms"],
  "device/spelling": [leaves],
  "device/mqtt": [leaves, "device/transport", "device/client"],
  "device/broker": [leaves, "device/transport", "device/mqtt"],
  "device/board": [
    leaves,
    "device/raft",
    "device/machine",
    "device/transport",
    "device/storage",
    "device/client",
    "device/replica",
    "device/partitions",
    "device/gateway",
    "device/backup",
    "device/spelling",
    "device/mqtt",
    "device/broker",
  ],
};

const controller: Rules = {
  "controller/cli": [
    ...inController("runs", "page", "course", "tester", "benchmark", "bench", "experiment", "check", "base"),
    "sim",
    "hardware",
    "device",
  ],
  "controller/runs": [
    ...inController("page", "course", "tester", "bench", "experiment", "check", "base"),
    "sim",
    "hardware",
    "device",
  ],
  "controller/page": [
    ...inController("course", "tester", "bench", "experiment", "check", "base"),
    "sim",
    "hardware",
    "device",
  ],
  "controller/course": [...inController("tester", "experiment", "check", "base"), "sim", "hardware", "device"],
  "controller/tester": [...inController("bench", "experiment", "check", "base"), "sim", "hardware", "device"],
  "controller/benchmark": [...inController("bench", "check", "base"), "hardware", "device"],
  "controller/bench": [...inController("experiment", "base"), "sim", "hardware", "device"],
  "controller/experiment": [...inController("check", "base"), "sim", "hardware", "device"],
  "controller/check": [...inController("base"), "sim", "device"],
  "controller/base": ["sim", "hardware", "device"],
};

/** The modules, with all that each imports. A test rejects entries that nothing uses, and cycles. */
export const modules: Rules = {
  ...device,
  ...controller,
  hardware: ["device/spelling"],
  sim: [
    leaves,
    "hardware",
    "device/raft",
    "device/machine",
    "device/transport",
    "device/storage",
    "device/client",
    "device/replica",
    "device/partitions",
    "device/gateway",
    "device/backup",
    "device/removal",
    "device/node",
    "device/algorithms",
    "device/spelling",
  ],
};

/** The layers inside the largest modules. A module's own name stands for what is in none of its other layers. */
export const layers: Rules = {
  "controller/bench/setup": inController("bench", "bench/cutters", "bench/keys", "bench/cluster"),
  "controller/bench/panel": inController("bench", "bench/cutters"),
  "controller/bench": inController("bench/cutters", "bench/keys", "bench/cluster"),
  "controller/bench/cutters": inController("bench/keys", "bench/cluster"),
  "controller/bench/keys": inController("bench/cluster"),
  "controller/bench/cluster": [],

  "controller/experiment/report": inController("experiment/analysis", "experiment", "experiment/services"),
  "controller/experiment/analysis": inController("experiment", "experiment/services"),
  "controller/experiment/fuzz": inController("experiment", "experiment/services"),
  "controller/experiment": inController("experiment/services", "experiment/planner"),
  "controller/experiment/services": [],
  "controller/experiment/planner": [],

  // In the order of the data. Each step imports only those before it.
  "controller/tester/plan": [],
  "controller/tester/programs": inTester("plan"),
  "controller/tester/world": inTester("plan", "programs"),
  "controller/tester/clients": inTester("plan", "programs", "world"),
  "controller/tester/run": inTester("plan", "programs", "world", "clients"),
  "controller/tester/verdict": inTester("plan", "programs", "world", "clients", "run"),
  "controller/tester/shrink": inTester("plan", "programs", "run", "verdict"),
  "controller/tester/report": inTester("plan", "programs", "world", "clients", "run", "verdict", "shrink"),
  "controller/tester/boards": inTester("plan", "programs", "world", "clients", "run"),
  "controller/tester/stages": inTester("plan", "programs", "world", "clients", "run", "verdict", "report"),
  "controller/tester/seeds": inTester("plan", "world", "clients", "run", "verdict", "shrink", "report"),
  "controller/tester": inTester("plan", "programs", "clients", "run", "verdict", "shrink", "report", "seeds", "stages"),
};

/** The folders that the rules apply to. */
export const sourceFolders = ["device", "hardware", "sim", "controller"];

/** The modules with a clock and I/O. All others are pure. */
const impureFolders = ["controller", "device/board", "device/broker", "device/mqtt", "device/program"];

/** Whether a file must follow the rules of `purity.ts`. Tests need not, but their fixtures must. */
export function isPure(file: string): boolean {
  return (
    /(?<!\.(?:test|suite))\.ts$/.test(file) && ![...impureFolders, "test"].some((folder) => contains(folder, file))
  );
}

/** Returns why `file` may not import `target`, or `null` if it may. Both paths are relative to the checkout. */
export function importProblem(file: string, target: string): string | null {
  const module = folderOf(modules, file);
  if (module === undefined) return "This folder has no import rules. Add it to scripts/lint/modules.ts.";
  const needs = modules[module] ?? [];
  if (isForTests(file)) return problemUnlessIn([...needs, ...extrasForTests(module)], module, target);
  if (isForTests(target)) return "Source may not import tests or their fixtures.";
  return contains(module, target) ? layerProblem(file, target) : problemUnlessIn(needs, module, target);
}

/** The innermost folder of a table that contains a path. */
export function folderOf(rules: Rules, path: string): string | undefined {
  const around = Object.keys(rules).filter((folder) => contains(folder, path));
  return around.sort((one, other) => other.length - one.length)[0];
}

/** Whether an entry of a table covers a path. */
export function contains(entry: string, path: string): boolean {
  if (entry.endsWith("/*")) return `${dirname(path)}/*` === entry;
  return path === entry || path.startsWith(`${entry}/`);
}

function layerProblem(file: string, target: string): string | null {
  const [from, to] = [folderOf(layers, file), folderOf(layers, target)];
  if (from === undefined || to === undefined || from === to || layers[from]?.includes(to)) return null;
  return `The layer ${from} may not import ${to}. ${advice}`;
}

function problemUnlessIn(allowed: readonly string[], module: string, target: string): string | null {
  if (allowed.some((entry) => contains(entry, target))) return null;
  return `${module} may import only ${[module, ...allowed].join(", ")}. ${advice}`;
}

/** A test may also import the fixtures in `test` and the rest of its top folder; in `controller`, all top folders. */
function extrasForTests(module: string): readonly string[] {
  const top = module.replace(/\/.*/, "");
  return [...(top === "controller" ? sourceFolders : [top]), "test"];
}

/** Whether a file is a test, or a helper of tests. */
export function isForTests(path: string): boolean {
  return /^test\/|\.(?:test|suite|fixture)\.\w+$/.test(path);
}

function inController(...folders: readonly string[]): readonly string[] {
  return folders.map((folder) => `controller/${folder}`);
}

function inTester(...folders: readonly string[]): readonly string[] {
  return inController(...folders.map((folder) => `tester/${folder}`));
}
