import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { nodeArchive } from "./node-archive.fixture.ts";
import { readNodeArchive } from "./node-archive.ts";

const folder = useTemporaryFolder();

function read(name: string, content: Uint8Array) {
  writeFileSync(join(folder, name), content);
  return readNodeArchive(join(folder, name), name, "linux-arm64");
}

describe("Node for the boards", () => {
  it("is recognized by its content, not by its name", async () => {
    const packed = nodeArchive("node-v26.1.0-linux-arm64");
    expect(await read("download", packed)).toEqual({ version: "v26.1.0", packing: "gz", content: Buffer.from(packed) });
  });

  it.each([
    ["node-v24.18.3-linux-arm64", /a\.tar\.gz is Node v24\.18\.3: too old for a board, which needs 26/],
    ["node-v20.19.0-linux-arm64", /too old/],
    ["node-v26.1.0-linux-x64", /is Node v26\.1\.0 for linux-x64, but boards need linux-arm64/],
    ["node-v26.1.0-darwin-arm64", /for darwin-arm64/],
    ["node-v26.1.0", /holds no Node/],
    ["photos", /holds no Node/],
  ])("is refused if it is %s", async (top, message) => {
    await expect(read("a.tar.gz", nodeArchive(top))).rejects.toThrow(message);
  });

  it("is refused if it is missing, a folder, cut off or damaged", async () => {
    await expect(readNodeArchive(join(folder, "none"), "none", "linux-arm64")).rejects.toThrow(
      /none cannot be read: ENOENT.*Take node-v/,
    );
    await expect(readNodeArchive(folder, "folder", "linux-arm64")).rejects.toThrow("folder cannot be read");
    await expect(read("text.tar.xz", Buffer.from("node"))).rejects.toThrow("text.tar.xz is no Node");
    const short = nodeArchive("node-v26.1.0-linux-arm64").subarray(0, -4);
    await expect(read("short.tar.gz", short)).rejects.toThrow("short.tar.gz is cut off or damaged");
  });
});
