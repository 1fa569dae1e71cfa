/** Intact files that this member or this version has not written. */

import { describe, expect, test } from "vitest";
import { joinBytes } from "../bytes.ts";
import { crc32c } from "../crc32c.ts";
import { asciiBytes } from "./ascii.ts";
import { decodeBootRecord } from "./boot-record.ts";
import { encodeRecord, type LogRecord } from "./record.ts";
import { sealText } from "./sealed-text.ts";
import { encodeNewSegment } from "./segment.ts";
import { decodeSnapshot } from "./snapshot-file.ts";
import { boot, commands, formattedDisk, openDisk, snapshotAt, voted } from "./storage.fixture.ts";
import type { Opened } from "./storage.ts";

const segment = "log-0000000000000001";
const snapshot = "snapshot-0000000000000003-1";
const founding = { id: "c1" };
const header = { owner: boot, hardState: voted(1), lastIndex: 3, lastTerm: 1, founding };
const { configuration } = snapshotAt(3);
const firstPart = encodeRecord({ type: "part", data: "x is 3" }, 0, 0);
const digest = new DataView(firstPart.buffer).getUint32(4);
const metadata = { ...snapshotAt(3), series: 1, otherParts: 1, founding: "c1", digest };

/** Opens a disk with a snapshot and an empty log after it, in which one file has these bytes. */
function openWith(file: string, bytes: Uint8Array): Opened {
  const disk = formattedDisk();
  disk.files.set(segment, encodeNewSegment(header, 1));
  disk.files.set(snapshot, snapshotWith(metadata));
  disk.files.set("snapshot-parts-1-0", firstPart);
  disk.files.set(file, bytes);
  const opened = openDisk(disk);
  if (opened.kind !== "ready") expect(disk.journal).toEqual([]);
  return opened;
}

function snapshotWith(content: unknown): Uint8Array {
  return sealText("adrift-snapshot", `${JSON.stringify(content)}\nsince term 1`);
}

/** A record of any type with any body, and a correct checksum. */
function recordWith(type: string, data: string, sequence: number): Uint8Array {
  const bytes = encodeRecord({ type: "part", data }, sequence, 0);
  bytes.set(asciiBytes(type), 8);
  new DataView(bytes.buffer).setUint32(4, crc32c(bytes, 8, bytes.length));
  return bytes;
}

const afterHeader = (...records: Uint8Array[]): Uint8Array => joinBytes([encodeNewSegment(header, 1), ...records]);
const json = JSON.stringify;

/** Every copy of `value` in which one field, at any depth, is -1. No stored field may be that. */
function withOneWrongField(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [-1];
  if (Array.isArray(value)) return [-1, [...value, -1]];
  const changed = Object.entries(value).flatMap(([key, field]) =>
    withOneWrongField(field).map((wrong) => ({ ...value, [key]: wrong })),
  );
  return [-1, ...changed];
}

describe("another version has written a file", () => {
  const entry4 = `${"\0".repeat(7)}\x04${"\0".repeat(7)}\x01`;
  const places: readonly [what: string, file: string, content: object, encode: (content: unknown) => Uint8Array][] = [
    ["boot record", "boot", { ...boot, state: "formatted" }, (content) => sealText("adrift-boot", json(content))],
    ["snapshot", snapshot, metadata, snapshotWith],
    ["segment header", segment, header, (content) => recordWith("segm", json(content), 1)],
    ["hard state", segment, voted(2), (content) => afterHeader(recordWith("hard", json(content), 2))],
    ["cluster identity", segment, founding, (content) => afterHeader(recordWith("foun", json(content), 2))],
    ["configuration", segment, configuration, (content) => afterHeader(recordWith("conf", entry4 + json(content), 2))],
  ];

  test.each(places)(
    "given a %s with any field that is not understood, then the disk is refused",
    (_, file, content, encode) => {
      expect(openWith(file, encode(content)).kind).toBe("ready");
      const reason = expect.stringMatching(/does not know its content.*Install/);
      for (const wrong of [null, ...withOneWrongField(content)]) {
        expect(openWith(file, encode(wrong)), json(wrong)).toEqual({ kind: "refused", file, reason });
      }
    },
  );

  test.each([
    ["a record of a new type", segment, afterHeader(recordWith("next", entry4, 2))],
    ["an entry that is too short", segment, afterHeader(recordWith("comm", entry4.slice(1), 2))],
    ["a part in a record of a new type", "snapshot-parts-1-0", recordWith("next", "", 0)],
    ["a file of a new kind", snapshot, sealText("adrift-next", "")],
    ["a new label and a new kind of checksum", snapshot, asciiBytes("00000000 adrift-snapshot 12\n")],
    ["a misplaced file with a new label", "boot", sealText("adrift-snapshot", "", 3)],
    [
      "initial members that are not names",
      "boot",
      sealText("adrift-boot", json({ ...boot, founders: ["ada", 1], state: "formatted" })),
    ],
  ])("given %s, then the disk is refused", (_, file, bytes) => {
    expect(openWith(file, bytes)).toEqual({ kind: "refused", file, reason: expect.stringMatching(/.\. Install/) });
  });

  test.each([1, 3, 4, 5, 6, 7, 8])("given a boot record with the released label %i, then it is valid", (label) => {
    const bytes = sealText("adrift-boot", `${json({ ...boot, state: "formatted" })}\n`, label);
    expect(decodeBootRecord(bytes)).toEqual({ kind: "valid", boot, state: "formatted", label });
  });

  test("given a snapshot of format 1, then it is one part, and no member is pinned", () => {
    const { pinned: _, ...older } = configuration;
    const bytes = snapshotWith({ index: 3, term: 1, configuration: older });
    expect(decodeSnapshot(bytes)).toMatchObject({ snapshot: snapshotAt(3), otherParts: 0, lastPart: "since term 1" });
  });
});

describe("a disk returns intact data from another place", () => {
  const parts = "snapshot-parts-1-0";
  const flushed = (record: LogRecord): Uint8Array =>
    afterHeader(encodeRecord(record, 2, 1), encodeRecord({ type: "mark" }, 2, 2));
  const [entry5 = expect.unreachable()] = commands(5, 5);

  test.each([
    ["a log without a header", segment, encodeRecord({ type: "hardState", hardState: voted(1) }, 1, 0), /header/],
    ["a second header", segment, flushed({ type: "segment", header }), /header/],
    ["an entry after a gap", segment, flushed({ type: "entry", entry: entry5 }), /entry 5 .* entry 4/],
    ["a part in the log", segment, flushed({ type: "part", data: "" }), /part of a snapshot/],
    [
      "a segment of another cluster",
      "log-0000000000000002",
      encodeNewSegment({ ...header, founding: { id: "c2" } }, 2),
      /another cluster/,
    ],
    ["a snapshot of another cluster", snapshot, snapshotWith({ ...metadata, founding: "c2" }), /another cluster/],
    ["a snapshot with another one's parts", snapshot, snapshotWith({ ...metadata, digest: 1 }), /another snapshot/],
    ["a part with another number", parts, encodeRecord({ type: "part", data: "x is 3" }, 1, 0), /part 0/],
    ["a mark instead of a part", parts, encodeRecord({ type: "mark" }, 0, 0), /part 0/],
    ["a boot record instead of a snapshot", snapshot, sealText("adrift-boot", "", 8), /adrift-boot 8/],
    ["a list of peers instead of a snapshot", snapshot, sealText("adrift-peers", ""), /adrift-peers/],
    ["a boot number instead of the boot record", "boot", sealText("adrift-boot-number", ""), /adrift-boot-number/],
    ["an empty snapshot", snapshot, new Uint8Array(0), /0 bytes/],
  ])("given %s, then that is damage", (_, file, bytes, reason) => {
    expect(openWith(file, bytes)).toMatchObject({
      kind: "damaged",
      damage: { file, reason: expect.stringMatching(reason) },
    });
  });

  test.each([{ cluster: "other" }, { board: "bob" }, { member: "ada.2" }, { founders: ["ada", "bob"] }])(
    "given a segment whose owner differs in %j, then the disk is refused, and the difference is named",
    (difference) => {
      const reason = expect.stringContaining(Object.values(difference).flat().join(", "));
      const bytes = encodeNewSegment({ ...header, owner: { ...boot, ...difference } }, 1);
      expect(openWith(segment, bytes)).toEqual({ kind: "refused", file: segment, reason });
    },
  );
});
