/** Cards as files, written with mtools: what happens when a card is worn, or its writing is interrupted. */

import { copyFileSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { UserError } from "../../../base/shell.ts";
import { type ImageFile, openImage } from "./image-file.ts";
import {
  bootStartBytes,
  cloudInitFiles,
  imageBytes,
  makeStockImage,
  skipsCards,
  textOn,
} from "./stock-card.fixture.ts";
import { openDrive, type Target } from "./target.ts";
import { addFiles, type CardToWrite, writeCards } from "./write-card.ts";

let folder: string;
let image: ImageFile;
beforeAll(async () => {
  if (skipsCards) return;
  folder = mkdtempSync(join(tmpdir(), "adrift-card-"));
  makeStockImage(join(folder, "stock.img"), cloudInitFiles);
  image = await openImage(join(folder, "stock.img"), "stock.img");
});
afterAll(() => {
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
});

const targets: Target[] = [];
afterEach(async () => {
  for (const target of targets.splice(0)) await target.close();
});

const program = Buffer.alloc(50_000, "program");

/** A card in a file; `change` may replace parts of its target. */
async function makeCard(name: string, change: (target: Target) => Partial<Target> = () => ({})) {
  const path = join(folder, name);
  writeFileSync(path, "");
  truncateSync(path, imageBytes + 4_096);
  const target = await openDrive(path);
  targets.push(target);
  let ready = false;
  const card: CardToWrite = {
    target: { ...target, ...change(target) },
    filesFor: () => [
      { path: "adrift/board.mjs", content: program },
      { path: "user-data", content: Buffer.from("#cloud-config\nhostname: pi-1\n") },
    ],
    onReady: () => {
      ready = true;
    },
  };
  const boots = (): boolean => readFileSync(path).readUInt16LE(510) === 0xaa55;
  return { card, path, boots, isReady: () => ready };
}

const noProgress = (): void => undefined;

describe.skipIf(skipsCards)("writing cards", () => {
  it("leaves the image's bytes everywhere except on the boot partition, which gets the board's files", async () => {
    const { card, path, isReady } = await makeCard("good");
    const [result] = await writeCards([card], image, noProgress);
    expect(result?.failure).toBeNull();
    expect(isReady()).toBe(true);
    expect(textOn(path, "user-data")).toContain("hostname: pi-1");
    expect(textOn(path, "adrift/board.mjs")).toBe(program.toString());
    expect(textOn(path, "cmdline.txt")).toBe(cloudInitFiles["cmdline.txt"]);
    const [written, stock] = [readFileSync(path), readFileSync(join(folder, "stock.img"))];
    expect(written.subarray(0, bootStartBytes).equals(stock.subarray(0, bootStartBytes))).toBe(true);
    const end = bootStartBytes + image.bootPartition.sizeBytes;
    expect(written.subarray(end, imageBytes).equals(stock.subarray(end))).toBe(true);
  });

  it("reports only progress that has reached the card", async () => {
    const large = join(folder, "large.img");
    copyFileSync(join(folder, "stock.img"), large);
    truncateSync(large, 64 << 20);
    const bytes = { written: 0, flushed: 0 };
    const { card } = await makeCard("slow", ({ write, flush }) => ({
      write(offset, block) {
        bytes.written = offset + block.length;
        return write(offset, block);
      },
      async flush() {
        await flush();
        bytes.flushed = bytes.written;
      },
    }));
    const parts = new Set<number>();
    await writeCards([card], await openImage(large, "large.img"), (step, part) => {
      if (step !== "write") return;
      expect(part * (64 << 20)).toBeLessThanOrEqual(bytes.flushed);
      parts.add(part);
    });
    expect([...parts]).toEqual([0, 0.5, 1]);
  });

  it("given a worn card among others, then that one boots nothing and is named, and the others are done", async () => {
    const worn = await makeCard("worn", ({ write }) => ({
      write: (offset, bytes) => write(offset, offset === 0 ? bytes : Buffer.from(bytes).fill(0xbd, 0, 1)),
    }));
    const good = await makeCard("good");
    const results = await writeCards([worn.card, good.card], image, noProgress);
    expect(results[0]?.failure?.message).toMatch(/does not hold what was written to it: the card is worn out/);
    expect(results[1]?.failure).toBeNull();
    expect([worn.boots(), good.boots()]).toEqual([false, true]);
    expect([worn.isReady(), good.isReady()]).toEqual([false, true]);
  });

  it("given a boot partition that does not keep the board's files, then that is found too", async () => {
    const { card, path, boots } = await makeCard("worn", (target) => ({
      async flush() {
        await target.flush();
        const at = readFileSync(path).indexOf(program);
        if (at > 0) await target.write(at + 10_000, Buffer.from([0xbd]));
      },
    }));
    const [result] = await writeCards([card], image, noProgress);
    expect(result?.failure?.message).toContain("does not hold what was written to it");
    expect(boots()).toBe(false);
  });

  it("given that it is stopped at any step, then the card boots nothing, and the next writing works", async () => {
    for (const stopAt of ["write", "verify", "files"]) {
      const { card, boots } = await makeCard("stopped");
      const stopping = (step: string): void => {
        if (step === stopAt) throw new UserError("Stopped.");
      };
      const failures = await writeCards([card], image, stopping).then(
        (results) => results.map(({ failure }) => failure?.message),
        (error: unknown) => [error instanceof UserError ? error.message : error],
      );
      expect(failures).toEqual(["Stopped."]);
      expect(boots()).toBe(false);
      const [again] = await writeCards([card], image, noProgress);
      expect(again?.failure).toBeNull();
      expect(boots()).toBe(true);
    }
  });

  it("given a card with a system, then only the board's files are added, and older ones replaced", async () => {
    const { card, path } = await makeCard("present");
    copyFileSync(join(folder, "stock.img"), path);
    await addFiles({ ...card, filesFor: () => [{ path: "adrift/old", content: program }] });
    await addFiles(card);
    expect(textOn(path, "adrift/old")).toBeNull();
    expect(textOn(path, "adrift/board.mjs")).toBe(program.toString());
    expect(textOn(path, "cmdline.txt")).toBe(cloudInitFiles["cmdline.txt"]);
  });

  it("given more files than fit, then it fails with the reason", async () => {
    const { card } = await makeCard("full");
    const filesFor = () => [{ path: "adrift/large", content: Buffer.alloc(20 << 20) }];
    const [result] = await writeCards([{ ...card, filesFor }], image, noProgress);
    expect(result?.failure?.message).toMatch(/boot partition of .* cannot be used \(mcopy: .*full/is);
  });
});
