/** The model loses a name after `fdatasync` exactly where a real ext4 does, whose power is cut. */

import * as fs from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createRandom } from "../../../../device/random.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { LoopDisk } from "../../../bench/disks/loop-disk.ts";
import { MountSpace } from "../../../bench/disks/mount-space.ts";
import { FileTree } from "./file-tree.ts";
import type { Operation } from "./operation.ts";

const [t, a, other] = [["t"], ["a"], ["other"]];
const create = (path: string[]): Operation => ({ kind: "create", path });
const write = (path: string[], position: number): Operation => ({
  kind: "write",
  path,
  position,
  bytes: Buffer.from("new"),
});
const truncate = (path: string[], length: number): Operation => ({ kind: "truncate", path, length });
const fsync = (path: string[]): Operation => ({ kind: "flush", path });
const fdatasync = (path: string[]): Operation => ({ kind: "flush", path, isDataOnly: true });
const rename: Operation = { kind: "rename", source: t, path: a };
const renamed = [create(t), write(t, 0), fsync(t), rename];

/** Each is meant to leave a file `a`. */
const scenarios: Readonly<Record<string, readonly Operation[]>> = {
  "a new, empty file": [create(a), fdatasync(a)],
  "a rename": [...renamed, fdatasync(a)],
  "a rename and fsync": [...renamed, fsync(a)],
  "a link": [create(t), fsync(t), { kind: "link", source: t, path: a }, fdatasync(a)],
  "a rename and an overwrite": [...renamed, write(a, 0), fdatasync(a)],
  "a rename and an append": [...renamed, write(a, 3), fdatasync(a)],
  "a rename and a truncation": [...renamed, truncate(a, 1), fdatasync(a)],
  "a rename and a write into a hole": [create(t), truncate(t, 9_000), fsync(t), rename, write(a, 0), fdatasync(a)],
  "a rename of an unflushed file": [create(t), write(t, 0), rename, fdatasync(a)],
  "a rename and the commit of another file": [...renamed, create(other), fdatasync(other), fdatasync(a)],
  "a rename and its directory": [...renamed, fdatasync([])],
};

function perform(root: string, operation: Operation): void {
  const path = join(root, ...operation.path);
  if (operation.kind === "rename") fs.renameSync(join(root, ...operation.source), path);
  else if (operation.kind === "link") fs.linkSync(join(root, ...operation.source), path);
  else if (operation.kind === "truncate") fs.truncateSync(path, operation.length);
  else {
    const file = fs.openSync(path, operation.kind === "create" ? "w" : operation.kind === "write" ? "r+" : "r");
    if (operation.kind === "write") fs.writeSync(file, operation.bytes, 0, undefined, operation.position);
    if (operation.kind === "flush") (operation.isDataOnly ? fs.fdatasyncSync : fs.fsyncSync)(file);
    fs.closeSync(file);
  }
}

function modelMayLose(operations: readonly Operation[]): boolean {
  return Array.from({ length: 50 }, (_, seed) => seed).some((seed) => {
    const tree = new FileTree();
    for (const operation of operations) tree.apply(operation);
    tree.cutPower(createRandom(seed));
    return tree.find(a) === undefined;
  });
}

test.skipIf(lacks("root", "/dev/loop-control", "mkfs.ext4", "perl")).each(Object.entries(scenarios))(
  "the model agrees with ext4 on %s",
  async (_, operations) => {
    const space = new MountSpace();
    onTestFinished(() => space.close());
    const disk = new LoopDisk(space, join(temporaryFolder(), "node"), 64);
    const mayLose = modelMayLose(operations);
    let isLost = false;
    // ext4 also commits every 5 s, which may save the name on a busy machine.
    for (let attempt = 0; attempt < (mayLose ? 5 : 1) && !isLost; attempt += 1) {
      const root = join(space.outside(disk.path), String(attempt));
      fs.mkdirSync(root);
      await disk.flush();
      for (const operation of operations) perform(root, operation);
      await disk.cutPower(() => Promise.resolve(), createRandom(1));
      isLost = !fs.existsSync(join(root, ...a));
    }
    await disk.close();
    expect(mayLose).toBe(isLost);
  },
);
