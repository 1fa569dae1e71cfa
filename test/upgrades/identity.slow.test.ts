/** What `adrift adopt` reads of the data directories that the releases wrote, with its own shell commands. */

import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readDirectory } from "../../controller/bench/cluster/stopped-directories.ts";
import { dataPath, readInstallation } from "../../controller/bench/setup/adopt/machines/installation.ts";
import { provision } from "../../device/board/disk/data-folder.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { isSince, type ReleaseName, readStored, releases, unpack } from "./stored.fixture.ts";

function read(folder: string) {
  return readInstallation(async ([program, ...words]) =>
    execFileSync(
      program,
      words.map((word) => word.replaceAll(dataPath, folder)),
      { encoding: "utf8", maxBuffer: 1 << 24 },
    ),
  );
}

function directoryOf(release: ReleaseName, stored: string): string {
  const folder = temporaryFolder();
  unpack(readStored(release, stored), folder);
  return folder;
}

function lastSegmentIn(folder: string): string {
  return join(
    folder,
    "log",
    readdirSync(join(folder, "log"))
      .filter((name) => name.startsWith("log-"))
      .sort()
      .at(-1),
  );
}

function flipBit(path: string, offset: number): void {
  const bytes = readFileSync(path);
  bytes[offset] ^= 1;
  writeFileSync(path, bytes);
}

describe.skipIf(process.platform !== "linux")("a data directory", () => {
  const stored = releases.flatMap((release) => [
    [release, "data/pi-1"],
    ...(isSince(release, "d469036") ? [[release, "services/pi-3"]] : []),
    ...(isSince(release, "06df1a3b") ? [[release, "restored/pi-2"]] : []),
  ]);

  test.each(stored)(
    "of %s in %s has the owner and identity of its whole log, also without peers",
    async (release, path) => {
      const folder = directoryOf(release, path);
      rmSync(join(folder, "log/peers"), { force: true });
      const { boot: owner, founding } = await readDirectory("board", folder);
      expect(founding !== null).toBe(isSince(release, "877193d6"));
      expect(await read(folder)).toMatchObject({ data: "used", unreadable: null, hasEntries: true, owner, founding });
    },
  );

  test("is known by its segment if its boot record is damaged", async () => {
    const folder = directoryOf("f32f27a2", "data/pi-1");
    flipBit(join(folder, "log/boot"), 40);
    expect(await read(folder)).toMatchObject({
      unreadable: null,
      owner: { board: "pi-1" },
      founding: { id: expect.any(String) },
    });
  });

  test.each([
    ["a damaged header", (folder) => flipBit(lastSegmentIn(folder), 40), "checksum"],
    [
      "a later format",
      (folder) => writeFileSync(join(folder, "log/boot"), "00000000 adrift-boot 99\n{}\n"),
      "format 99",
    ],
    ["an interrupted restore", (folder) => mkdirSync(join(folder, "incoming-1")), "interrupted"],
    ["a link to a missing disk", (folder) => symlinkSync("missing", join(folder, "kafka")), "cannot be listed"],
  ])("with %s is unreadable", async (_, change, reason) => {
    const folder = directoryOf("f32f27a2", "data/pi-1");
    rmSync(join(folder, "kafka"), { recursive: true, force: true });
    change(folder);
    expect(await read(folder)).toMatchObject({
      data: "used",
      unreadable: expect.stringContaining(reason),
      founding: null,
    });
  });

  test("has no data while it is missing or has only what was set aside, and an initial member's log is unused", async () => {
    const folder = join(temporaryFolder(), "data");
    expect(await read(folder)).toMatchObject({ data: "none" });
    await provision(folder, { cluster: "rack", board: "a", founders: ["a"] });
    expect(await read(folder)).toMatchObject({ data: "unused", hasEntries: false, owner: { member: "a" } });
    rmSync(join(folder, "log"), { recursive: true });
    mkdirSync(join(folder, "set-aside"));
    expect(await read(folder)).toMatchObject({ data: "none" });
  });
});
