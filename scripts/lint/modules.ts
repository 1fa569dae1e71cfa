/** The import rules. A room is a source folder; `npm run lint` checks every import against this table. */

/** The files directly in `device`. */
const leaves = "device/*";

/** The rooms of `controller`, from top to bottom. Each may import the rooms after it. */
const controllerRooms = [
  "cli",
  "runs",
  "page",
  "labs",
  "setup",
  "programs",
  "speed",
  "panel",
  "benches",
  "cutters",
  "keys",
  "cluster",
  "report",
  "analysis",
  "fuzz",
  "experiment",
  "services",
  "workload",
  "planner",
  "check",
  "base",
].map((room) => `controller/${room}`);

/** What each room may import besides itself: files, folders, or with `/*` the files directly in a folder. */
const rooms: Readonly<Record<string, readonly string[]>> = {
  [leaves]: [],
  "device/raft": [leaves],
  "device/machine": [leaves],
  "device/transport": [leaves, "device/raft/types.ts", "device/raft/messages.ts", "device/raft/options.ts"],
  "device/storage": [leaves, "device/raft/types.ts"],
  "device/client": [leaves, "device/transport"],
  "device/replica": [leaves, "device/raft", "device/storage", "device/machine", "device/transport"],
  "device/partitions": [leaves, "device/storage", "device/machine", "device/transport"],
  "device/departure": [leaves, "device/storage/disk.ts", "device/machine"],
  "device/gateway": [
    leaves,
    "device/storage/disk.ts",
    "device/machine",
    "device/client",
    "device/transport",
    "device/partitions",
    "device/departure",
  ],
  "device/backup": [
    leaves,
    "device/raft",
    "device/storage",
    "device/machine",
    "device/transport",
    "device/replica/cards",
    "device/partitions",
  ],
  "device/node": [leaves],
  "device/algorithms": [leaves, "device/node"],
  "device/program": [leaves, "device/node", "device/algorithms"],
  "device/spelling": [leaves],
  "device/mqtt": [leaves, "device/transport", "device/client"],
  "device/broker": [leaves, "device/transport", "device/mqtt"],
  "device/board": ["device"],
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
    "device/departure",
    "device/node",
    "device/algorithms",
    "device/spelling",
  ],
  ...Object.fromEntries(
    controllerRooms.map((room, place) => [room, ["sim", "hardware", "device", ...controllerRooms.slice(place + 1)]]),
  ),
};

/** The folders that the rules apply to. */
export const sourceFolders = ["device", "hardware", "sim", "controller"];

/** Returns why `file` may not import `target`, or `null` if it may. Both paths are relative to the checkout. */
export function importProblem(file: string, target: string): string | null {
  const found = Object.entries(rooms).find(([room]) => contains(room, file));
  if (found === undefined) return "This folder has no import rules. Add it to scripts/lint/modules.ts.";
  const [room, others] = found;
  if (isForTests(target) && !isForTests(file)) return "Source may not import tests or their fixtures.";
  // A test may also import the rest of its top folder, and the fixtures in `test`.
  const allowed = new Set([room, ...others, ...(isForTests(file) ? [room.replace(/\/.*/, ""), "test"] : [])]);
  if ([...allowed].some((part) => contains(part, target))) return null;
  return `${room} may import only ${[...allowed].join(", ")}. Move the code, or see scripts/lint/modules.ts.`;
}

function contains(part: string, path: string): boolean {
  return path === part || path.startsWith(`${part}/`) || path.replace(/[^/]+$/, "*") === part;
}

function isForTests(path: string): boolean {
  return /^test\/|\.(?:test|suite|fixture)\.\w+$/.test(path);
}
