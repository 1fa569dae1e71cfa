import { describe, expect, test } from "vitest";
import { crc32c } from "../crc32c.ts";
import { asciiBytes, readAscii } from "../storage/ascii.ts";
import type { MemoryDisk } from "../storage/memory-disk.fixture.ts";
import { encodeRecord } from "../storage/record.ts";
import { sealText } from "../storage/sealed-text.ts";
import { boot, commands, compact, formattedDisk, openReady, save } from "../storage/storage.fixture.ts";
import { open } from "./opening.ts";

const segment = "log-0000000000000001";
const snapshot = "snapshot-0000000000000003-1";
const parts = "snapshot-parts-1-0";

function usedDisk(): MemoryDisk {
  const disk = formattedDisk();
  const { storage } = openReady(disk);
  save(disk, storage, { entries: commands(1, 5) });
  compact(disk, storage, 3, 0);
  return disk;
}

/** Opens the disk with `rejoinAfterDamage`, and returns what happens. */
function openAndRejoin(disk: MemoryDisk): readonly string[] {
  const events: string[] = [];
  open(
    { ...boot, disk, storage: {}, onPart() {}, createMember: () => "ada.1", rejoinAfterDamage: true },
    {
      damaged: () => events.push("damaged"),
      erasable: (_, erase) => erase(),
      reborn: () => events.push("reborn"),
      ready: () => events.push("ready"),
      failed: (reason) => events.push(reason),
    },
  );
  disk.settle();
  return events;
}

/** A record with a right checksum, of a type that this version lacks. */
function unknownRecord(): Uint8Array {
  const bytes = encodeRecord({ type: "mark" }, 1, 0);
  bytes.set(asciiBytes("next"), 8);
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(4, crc32c(bytes, 8, bytes.length));
  return bytes;
}

const withLabel9 = (bytes: Uint8Array) => asciiBytes(readAscii(bytes, 0, bytes.length).replace(" 1\n", " 9\n"));
const withOtherChecksum = (bytes: Uint8Array) => withLabel9(bytes).fill(0x30, 0, 8);

describe("given a board that rejoins after damage", () => {
  const changes: readonly (readonly [what: string, file: string, change: (bytes: Uint8Array) => Uint8Array])[] = [
    ["a boot record with another label and kind of checksum", "boot", withOtherChecksum],
    ["a boot record with other content", "boot", () => sealText("adrift-boot", "{}\n")],
    ["a snapshot with another label and kind of checksum", snapshot, withOtherChecksum],
    ["a snapshot with other content", snapshot, () => sealText("adrift-snapshot", "{}\n")],
    ["a part of a snapshot in another record", parts, unknownRecord],
    ["a segment that starts with another record", segment, unknownRecord],
    ["a segment that ends with another record", segment, (bytes) => Uint8Array.from([...bytes, ...unknownRecord()])],
  ];
  test.each(changes)("when its disk has %s, then it stops and changes nothing", (_what, file, change) => {
    const disk = usedDisk();
    disk.files.set(file, change(disk.files.get(file) ?? expect.unreachable()));
    const before = disk.copy().files;
    expect(openAndRejoin(disk)).toEqual([expect.stringMatching(new RegExp(`^${file}: .*Install the version`))]);
    expect(disk.files).toEqual(before);
  });

  test("when its log is in a file with an unknown name, then it stops and changes nothing", () => {
    const disk = usedDisk();
    disk.files.set("log-next", disk.files.get(segment) ?? expect.unreachable());
    disk.files.delete(segment);
    const before = disk.copy().files;
    expect(openAndRejoin(disk)).toEqual([expect.stringMatching(/^log-next: /)]);
    expect(disk.files).toEqual(before);
  });

  test("when only a bit of the label has flipped, then that is damage", () => {
    const disk = usedDisk();
    disk.files.set("boot", withLabel9(disk.files.get("boot") ?? expect.unreachable()));
    expect(openAndRejoin(disk)).toEqual(["damaged", "reborn", "ready"]);
  });
});
