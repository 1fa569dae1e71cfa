import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { createRandom } from "../../../../../device/random.ts";
import { temporaryFolder } from "../../../../../test/folders.fixture.ts";
import type { ProgramCommand } from "../../../programs/command.ts";
import { DataDirectory } from "../data-directory.ts";
import { NodeFolder } from "./node-folder.ts";
import { copyLimits } from "./project-listing.ts";
import { ProjectSnapshot, projectFoldersOf } from "./project-snapshot.ts";
import { readWrittenFiles } from "./written-files.ts";

/** Writes files that contain their own names. `start` copies the project, whose working directory is `app`. */
function createProject(...names: readonly string[]) {
  const [top, store] = [temporaryFolder(), temporaryFolder()];
  const app = join(top, "app");
  for (const name of names) {
    mkdirSync(dirname(join(app, name)), { recursive: true });
    writeFileSync(join(app, name), name);
  }
  const start = (given: Partial<ProgramCommand> = {}) => {
    const command = { file: "node", args: [], folder: app, environment: {}, ...given };
    const node = new NodeFolder(
      new ProjectSnapshot(projectFoldersOf(command), join(store, "snapshot")),
      join(store, "n0"),
    );
    const started = node.commandOf(command);
    return { node, started, at: (name: string) => join(started.folder, name) };
  };
  return { top, app, start };
}

const read = (path: string): string => readFileSync(path, "utf8");

test("a reset undoes all changes, also if the user has edited the project meanwhile", () => {
  const { app, start } = createProject("a", "b", "d/c", "e/f");
  const { node, at } = start();
  writeFileSync(at("a"), "A");
  renameSync(at("b"), at("d/new"));
  rmSync(at("e"), { recursive: true });
  for (const folder of [at(".."), node.data, node.temporary]) writeFileSync(join(folder, "new"), "");
  writeFileSync(join(app, "a"), "edited");
  const { kept } = readWrittenFiles("n0", node, node.project.findChanges());
  expect(kept.map(({ path }) => path).sort()).toEqual(["data/new", "parent/new", "project/a", "project/d/new"]);
  node.reset();
  expect(["a", "b", "e/f"].map(at).map(read)).toEqual(["a", "b", "e/f"]);
  expect([at("d"), at(".."), node.data, node.temporary].map((folder) => readdirSync(folder))).toEqual([
    ["c"],
    ["app"],
    [],
    [],
  ]);
  expect(node.project.findChanges()).toEqual([]);
});

test("a wipe brings back the project's files, which a power cut can then reach again", () => {
  const { node, at } = createProject("a").start();
  const directory = new DataDirectory(node.data, node);
  writeFileSync(at("a"), "written by native code");
  directory.stop(createRandom(1));
  expect(directory.unfollowed).toEqual([".", "a"]);
  directory.wipe();
  directory.stop(createRandom(1));
  expect([directory.unfollowed, directory.hasFiles, read(at("a"))]).toEqual([null, false, "a"]);
});

test("packages, virtual environments and the folders around are linked, and stored runs are left out", () => {
  const linked = ["node_modules/p/a", ".git/a", "env/pyvenv.cfg", "../shared/a", "../node_modules/p/a"];
  const { app, start } = createProject(...linked, "runs/2030-01-01T00-00-00-a/a", "src/runs/a");
  const { at } = start();
  expect(linked.map((name) => realpathSync(at(name)))).toEqual(linked.map((name) => join(app, name)));
  expect([existsSync(at("runs")), existsSync(at("src/runs/a"))]).toEqual([false, true]);
});

test("links into the project lead to the copy, also those of a monorepo's packages", () => {
  const { app, start } = createProject("packages/store/a", "node_modules/@own/other/a");
  symlinkSync(join("..", "..", "packages", "store"), join(app, "node_modules/@own/store"), "junction");
  symlinkSync(join(app, "packages"), join(app, "absolute"), "junction");
  const { at } = start();
  for (const name of ["node_modules/@own/store/a", "absolute/store/a"])
    expect(realpathSync(at(name))).toBe(at("packages/store/a"));
  expect(realpathSync(at("node_modules/@own/other/a"))).toBe(join(app, "node_modules/@own/other/a"));
});

test("absolute paths in the command and its environment lead to the copy", () => {
  const { app, start } = createProject("server");
  const args = [`--db=${join(app, "db")}`, `${app}2`];
  const { started, at } = start({ file: join(app, "server"), args, environment: { STORE: app } });
  expect(started).toMatchObject({
    file: at("server"),
    args: [`--db=${at("db")}`, `${app}2`],
    environment: { STORE: at("") },
  });
});

test("the folder of a script outside the working directory is copied too", () => {
  const { at } = createProject("a", "../server/main.js").start({ args: ["../server/main.js"] });
  expect(realpathSync(at("../server/main.js"))).toBe(at("../server/main.js"));
});

test("a file beyond the limits is linked, and a change of it is found", () => {
  const { app, start } = createProject("large", "small");
  truncateSync(join(app, "large"), (copyLimits.mib << 20) + 1);
  const { node, at } = start();
  expect([realpathSync(at("large")), realpathSync(at("small"))]).toEqual([join(app, "large"), at("small")]);
  const found = [0, Date.now() + 60_000].map((sinceMs) => node.project.snapshot.findChangedExcess(sinceMs));
  expect(found).toEqual([join(app, "large"), null]);
});
