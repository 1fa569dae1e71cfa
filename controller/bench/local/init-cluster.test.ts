import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { findLog, provision } from "../../../device/board/disk/data-folder.ts";
import { encodeBootRecord } from "../../../device/storage/boot-record.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { initCluster } from "./init-cluster.ts";

const three = parseBench("name: table\nboards: 3", "bench.yaml");
const five = parseBench("name: table\nboards: 5", "bench.yaml");
const founders = ["pi-1", "pi-2", "pi-3"];

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});

const path = (...names: readonly string[]) => join(folder, ...names);

function record(content: object): void {
  writeFileSync(path("bench.json"), JSON.stringify({ format: 1, cluster: "table", founders, ...content }));
}

describe("a cluster in a folder", () => {
  test("given a new folder, then all boards are initial members, also the next time", async () => {
    expect(await initCluster(folder, three)).toEqual({ founders, newcomers: [], onlyCopies: [] });
    expect(await findLog(path("pi-2"))).toEqual({ cluster: "table", board: "pi-2", member: "pi-2", founders });
    expect(await initCluster(folder, three)).toEqual({ founders, newcomers: [], onlyCopies: [] });
  });

  test("given the root of a file system, then lost+found is not read as a board's folder", async () => {
    mkdirSync(path("lost+found", "log"), { recursive: true });
    writeFileSync(path("lost+found", "log", "fragment"), "");
    expect(await initCluster(folder, three)).toEqual({ founders, newcomers: [], onlyCopies: [] });
  });

  test.each(["pi-2", "pi-2/log"])("given that %s is removed, then that board joins again", async (removed) => {
    await initCluster(folder, three);
    rmSync(path(removed), { recursive: true });
    expect(await initCluster(folder, three)).toEqual({ founders, newcomers: ["pi-2"], onlyCopies: [] });
    expect(await findLog(path("pi-2"))).toBe("none");
  });

  test("given that all boards' folders are removed, then it fails until the record is removed too", async () => {
    await initCluster(folder, three);
    for (const name of founders) rmSync(path(name), { recursive: true });
    await expect(initCluster(folder, three)).rejects.toThrow("whose boards have all lost their data");
    rmSync(path("bench.json"));
    expect(await initCluster(folder, three)).toEqual({ founders, newcomers: [], onlyCopies: [] });
  });

  test("given a bench with more boards, then the new ones ask to join", async () => {
    await initCluster(folder, three);
    expect(await initCluster(folder, five)).toEqual({ founders, newcomers: ["pi-4", "pi-5"], onlyCopies: [] });
    expect(readdirSync(folder).sort()).toEqual(["bench.json", ...founders]);
  });

  test("given a bench without an initial member, or without a board that has data, then it fails", async () => {
    await initCluster(folder, three);
    const two = parseBench("name: table\nboards: 2", "bench.yaml");
    await expect(initCluster(folder, two)).rejects.toThrow("but table has no pi-3");
    await provision(path("pi-4"), { cluster: "table", board: "pi-4" });
    await expect(initCluster(folder, three)).rejects.toThrow("contains data of pi-4");
  });

  test("given a bench of another cluster, then it fails", async () => {
    await initCluster(folder, three);
    const other = parseBench("name: shelf\nboards: 3", "bench.yaml");
    await expect(initCluster(folder, other)).rejects.toThrow(
      "holds the cluster table, but the cluster of shelf is shelf",
    );
  });

  test("given an interrupted initialization, then it is completed", async () => {
    record({ state: "founding" });
    await provision(path("pi-1"), { cluster: "table", board: "pi-1" });
    mkdirSync(path("pi-2", "log"), { recursive: true });
    writeFileSync(path("pi-2", "log", "boot~"), "half");
    expect(await initCluster(folder, five)).toEqual({ founders, newcomers: ["pi-4", "pi-5"], onlyCopies: [] });
    for (const board of founders) expect(await findLog(path(board))).toMatchObject({ member: board });
    rmSync(path("pi-1"), { recursive: true });
    expect((await initCluster(folder, three)).newcomers).toEqual(["pi-1"]);
  });

  test("given a damaged log and one that has lost entries, then it is left to their boards to report it", async () => {
    await initCluster(folder, three);
    writeFileSync(path("pi-1", "log", "boot"), "damaged");
    const boot = { cluster: "table", board: "pi-2", member: "pi-2" };
    writeFileSync(path("pi-2", "log", "boot"), encodeBootRecord(boot, "incomplete"));
    expect(await initCluster(folder, three)).toEqual({ founders, newcomers: [], onlyCopies: [] });
  });

  test("given a damaged log, or another cluster's, then it is no vote for a board that rejoins", async () => {
    await initCluster(folder, three);
    writeFileSync(path("pi-1", "log", "boot"), "damaged");
    await expect(initCluster(folder, three, ["pi-2"])).rejects.toThrow("no majority");
    rmSync(path("pi-1"), { recursive: true });
    await provision(path("pi-1"), { cluster: "shelf", board: "pi-1" });
    await expect(initCluster(folder, three, ["pi-2"])).rejects.toThrow("no majority");
    expect((await initCluster(folder, five, ["pi-1"])).newcomers).toEqual(["pi-1", "pi-4", "pi-5"]);
  });

  test("given boards without a record, then they count as initial members if they match the bench", async () => {
    for (const board of founders) await provision(path(board), { cluster: "table", board });
    await expect(initCluster(folder, five)).rejects.toThrow("no bench.json with the initial members of their cluster");
    expect(await initCluster(folder, three)).toEqual({ founders, newcomers: [], onlyCopies: [] });
    expect((await initCluster(folder, five)).newcomers).toEqual(["pi-4", "pi-5"]);
  });

  test.each(["", "{}", '{"format":2}'])("given %j as its record, then nothing is changed", async (text) => {
    writeFileSync(path("bench.json"), text);
    await expect(initCluster(folder, three)).rejects.toThrow("does not contain the initial members of this cluster");
    expect(readdirSync(folder)).toEqual(["bench.json"]);
  });

  test("given a board's folder with other files, then nothing is changed", async () => {
    mkdirSync(path("pi-3"));
    writeFileSync(path("pi-3", "photo"), "");
    await expect(initCluster(folder, three)).rejects.toThrow("contains no board's log");
    expect(readdirSync(folder)).toEqual(["pi-3"]);
  });
});
