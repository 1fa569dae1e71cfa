/** `adrift flash` on a loop device, with the real lsblk, blkid and umount. Only the properties of the reader are simulated. */

import { execFileSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { createTestShell, runInShell, type TestShell } from "../../base/shell.fixture.ts";
import { type Drive, listDrives } from "../../bench/setup/cards/drives.ts";
import type { FlashMachine } from "../../bench/setup/cards/flash.ts";
import type { FlashOptions } from "../../bench/setup/cards/flash-plan.ts";
import { bootStartBytes, cloudInitFiles, makeStockImage, textOn } from "../../bench/setup/cards/stock-card.fixture.ts";
import { openDrive } from "../../bench/setup/cards/target.ts";
import { useNodeMirror } from "../../bench/setup/node/mirror.fixture.ts";
import { flash } from "./flash.ts";

useNodeMirror();
let shell: TestShell;
let path: string;
let mountPoint: string;
let reader: Partial<Drive>;
let machine: FlashMachine;

function sh(script: string): string {
  return execFileSync("sh", ["-ec", script], { cwd: shell.folder, encoding: "utf8", stdio: "pipe" }).trim();
}

/** Writes a board's card. `answer` is called when the command asks for confirmation. */
function write(board: string, changes: Partial<FlashOptions> = {}, answer = () => "yes") {
  const options = { bench: "bench.yaml", image: "stock.img", drive: [path], ...changes };
  function* type() {
    yield Buffer.from(`${answer()}\n`);
  }
  const place = { folder: shell.folder, commandLine: "adrift flash" };
  return runInShell((inner) => flash({ ...inner, input: Readable.from(type()) }, [board], options, machine), place);
}

const mount = () => sh(`mount ${path}p2 '${mountPoint}'`);
const isMounted = () => sh(`lsblk -no MOUNTPOINTS ${path}`) !== "";
const boardOnCard = () => textOn(path, "adrift/name")?.trim();

describe.skipIf(lacks("root", "/dev/loop-control", "mcopy", "mke2fs"))("adrift flash --drive", () => {
  beforeEach(async () => {
    shell = createTestShell();
    await shell.adrift(["init", "--bench", "three-pis"]);
    makeStockImage(join(shell.folder, "stock.img"), cloudInitFiles);
    path = sh("cp stock.img card; losetup --find --partscan --show card");
    sh(`partx --update ${path}; mke2fs -q -t ext4 -L 'My photos' ${path}p2; cat ${path} >stock.img; mkdir -p /media`);
    mountPoint = mkdtempSync("/media/adrift card-");
    reader = { transport: "usb", hasRemovableMedium: true };
    const listReader = async () =>
      (await listDrives()).filter((drive) => drive.path === path).map((drive) => ({ ...drive, ...reader }));
    machine = { listDrives: listReader, openDrive, now: () => new Date() };
  });
  afterEach(() => {
    sh(`umount --lazy '${mountPoint}' || true; losetup --detach ${path}`);
    rmdirSync(mountPoint);
    shell.remove();
  });

  test("shows the partitions, or the file system of a drive without any", async () => {
    expect((await write("pi-1", { dryRun: true })).out).toMatch(
      /p1 +16\.8 MB +vfat.*\n.*p2 +1\.0 MB +ext4 +"My photos"/,
    );
    sh(`partx --delete ${path}; mke2fs -qF -t ext4 -L Backup ${path}`);
    expect((await write("pi-1", { dryRun: true })).out).toMatch(/18\.9 MB +ext4 +"Backup"/);
  });

  test("given a disk, then it needs the drive's name or --erase-disk", async () => {
    reader = { transport: "usb", hasRemovableMedium: false };
    expect(await write("pi-1")).toMatchObject({ status: 1, out: expect.stringContaining("not look like a card") });
    await expect(write("pi-1", { yes: true })).rejects.toThrow("add --erase-disk");
    expect(boardOnCard()).toBeUndefined();
    expect((await write("pi-1", {}, () => path)).status).toBe(0);
    expect((await write("pi-2", { yes: true, eraseDisk: true })).status).toBe(0);
  });

  test("given a desktop that mounts cards, then it unmounts after the confirmation, and again at the end", async () => {
    mount();
    expect((await write("pi-1", {}, () => "no")).out).toContain("will be unmounted");
    expect(isMounted()).toBe(true);
    const mounts: string[] = [];
    const openAndMount = async () => {
      const target = await openDrive(path);
      return { ...target, close: () => target.close().then(() => void mounts.push(mount())) };
    };
    machine = { ...machine, openDrive: openAndMount };
    expect((await write("pi-1")).status).toBe(0);
    expect([mounts.length, isMounted()]).toEqual([1, false]);
  });

  test("given a card with an open file, or with the bench, then nothing is written", async () => {
    mount();
    const file = openSync(join(mountPoint, "letter"), "w");
    onTestFinished(() => closeSync(file));
    expect((await write("pi-1")).err).toMatch(/cannot be unmounted .*busy.*\nNothing was written/);
    sh(`cp -a bench.yaml keys '${mountPoint}'`);
    await expect(write("pi-1", { bench: join(mountPoint, "bench.yaml") })).rejects.toThrow("which this command reads");
  });

  test.each(["stock.img", undefined])(
    "given a card left in the reader, and the image %s, then its board needs a first card again",
    async (image) => {
      await write("pi-1");
      const { out } = await write("pi-2", { image });
      expect(out).toMatch(/card of pi-1.*forget to swap.*still need a card: pi-1, pi-3/s);
      expect((await write("pi-1", { dryRun: true })).out).toContain("bootstraps the cluster");
    },
  );

  test("given a card that has run, then its board is named, and gets no second vote", async () => {
    await write("pi-1");
    sh(`mdeltree -i ${path}@@${bootStartBytes} ::/adrift ::/meta-data`);
    expect((await write("pi-2")).out).toContain("This is the card of pi-1, which will then need another one.\n");
    await expect(write("pi-1")).rejects.toThrow("--join");
  });

  test("given that the card is swapped during the question, then nothing is written", async () => {
    await write("pi-1");
    const { err } = await write("pi-2", {}, () => sh(`cat stock.img >${path}; echo yes`));
    expect(err).toContain("has changed since the plan");
    expect(boardOnCard()).toBeUndefined();
  });
});
