import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { LoopCard } from "./loop-card.ts";
import { MountSpace } from "./mount-space.ts";

test.skipIf(lacks("root", "/dev/loop-control", "mkfs.ext4", "perl"))(
  "given a /dev without files for the free loop devices, as in a container, then a card survives a power cut",
  async () => {
    const folder = temporaryFolder();
    const space = new MountSpace();
    onTestFinished(() => space.close());
    space.runSync("mount -n -t tmpfs none /dev; mknod /dev/null c 1 3; mknod /dev/loop-control c 10 237");
    const card = new LoopCard(space, join(folder, "node"), 64);
    const file = join(space.outside(card.path), "vote");
    writeFileSync(file, "pi-2");
    await card.flush();
    await card.cutPower(() => Promise.resolve(), createRandom(1));
    expect(readFileSync(file, "utf8")).toBe("pi-2");
    await card.close();
  },
);
