import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import type { Inheritance } from "../../storage/disk.ts";
import { resultOf } from "./finish-task.ts";
import { openGatewayFolder } from "./gateway-folder.ts";

function open(path: string, member: string, inheritance: Inheritance | null = null) {
  return openGatewayFolder(path, { member, inherit: () => inheritance, openFilesMax: 4, onSetAside: () => undefined });
}

async function idOf(path: string, member: string, inheritance: Inheritance | null = null): Promise<string | undefined> {
  const opened = await open(path, member, inheritance);
  await opened?.disk.close();
  return opened?.id;
}

/** A folder of `pi-1` with one file. */
async function given() {
  const path = join(temporaryFolder(), "port");
  const id = await idOf(path, "pi-1");
  writeFileSync(join(path, "segment"), "records");
  return { path, id, files: () => readdirSync(path).sort() };
}

test("given the same member, then the folder keeps its id and its files", async () => {
  const { path, id, files } = await given();
  expect([await idOf(path, "pi-1"), files()]).toEqual([id, ["owner", "segment"]]);
});

test.each([
  ["trust", true],
  ["verify", false],
] as const)(
  "given a board that has started over and decides to %s, then the files stay",
  async (inheritance, keepsId) => {
    const { path, id, files } = await given();
    expect(await idOf(path, "pi-1.5e0c11d2")).toBeUndefined();
    const next = await idOf(path, "pi-1.5e0c11d2", inheritance);
    expect([next === id, files()]).toEqual([keepsId, ["owner", "segment"]]);
    expect(await idOf(path, "pi-1.5e0c11d2")).toBe(next);
  },
);

test("given files that the cluster does not know, then they are set aside, and the id changes", async () => {
  const { path, id, files } = await given();
  expect(await idOf(path, "pi-1.5e0c11d2", "setAside")).not.toBe(id);
  expect(files()).toEqual(["owner"]);
  expect(readdirSync(join(path, "../set-aside"), { recursive: true }).join()).toContain(join("port", "segment"));
});

test("given a folder that was deleted without the log, then the id changes", async () => {
  const { path, id } = await given();
  rmSync(path, { recursive: true });
  expect(await idOf(path, "pi-1")).not.toBe(id);
});

test("given a damaged owner, then the id changes, and the files stay", async () => {
  const { path, id, files } = await given();
  writeFileSync(join(path, "owner"), "garbage");
  expect(await idOf(path, "pi-1")).not.toBe(id);
  expect(files()).toEqual(["owner", "segment"]);
});

test("given an owner in a later format, then the folder is refused, and stays as it is", async () => {
  const { path, files } = await given();
  writeFileSync(join(path, "owner"), "00000000 adrift-owner 3\n");
  await expect(idOf(path, "pi-1")).rejects.toThrow("owner: it has format 3, which this version does not know");
  expect(files()).toEqual(["owner", "segment"]);
});

test("given an open file that was set aside, then its name starts a new file", async () => {
  const path = join(temporaryFolder(), "port");
  const { disk, setAside } = await open(path, "pi-1");
  const write = (text: string) => {
    disk.append("segment", Buffer.from(text));
    return resultOf((done) => disk.flush("segment", done));
  };
  await write("former");
  const aside = await resultOf<string>((done) => setAside((file) => file === "segment", done));
  await write("present");
  await disk.close();
  expect([aside, path].map((folder) => readFileSync(join(folder, "segment"), "utf8"))).toEqual(["former", "present"]);
});
