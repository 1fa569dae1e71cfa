import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { openGatewayFolder } from "./gateway-folder.ts";

async function idOf(path: string, member: string): Promise<string> {
  const { disk, id } = await openGatewayFolder(path, member, 4);
  await disk.close();
  return id;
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

test("given a board that has started over, then the files are deleted, and the id changes", async () => {
  const { path, id, files } = await given();
  expect(await idOf(path, "pi-1.5e0c11d2")).not.toBe(id);
  expect(files()).toEqual(["owner"]);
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
