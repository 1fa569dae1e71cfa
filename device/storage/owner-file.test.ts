import { expect, test } from "vitest";
import type { DiskResult, Inheritance, SetAside } from "./disk.ts";
import { MemoryDisk } from "./memory-disk.fixture.ts";
import { claimFolder, encodeOwner } from "./owner-file.ts";
import { sealText } from "./sealed-text.ts";
import { finished } from "./storage.fixture.ts";
import { run } from "./task.ts";

function folderWith(owner: Uint8Array | null): MemoryDisk {
  const disk = new MemoryDisk();
  disk.files.set("records", Uint8Array.of(1));
  if (owner !== null) disk.files.set("owner", owner);
  return disk;
}

/** Claims the folder for Ada, who decides only about the id `old`. The journal shows what is set aside. */
function claim(disk: MemoryDisk, decision: Inheritance | null): DiskResult<string | null> {
  const setAside: SetAside = (isChosen, done) => {
    disk.journal.push(`set aside [${[...disk.files.keys()].filter(isChosen)}]`);
    disk.list(() => done({ ok: true, value: "set-aside" }));
  };
  const inherit = (id: string): Inheritance | null => (id === "old" ? decision : expect.unreachable());
  return finished(disk, (done) => run(claimFolder(disk, { member: "ada", newId: "new", inherit, setAside }), done));
}

const ofGrace = encodeOwner("grace", "old");

test.each([
  ["is the member's own", encodeOwner("ada", "old"), "setAside", "old", []],
  ["has no owner", null, "setAside", "new", ["replace owner"]],
  ["has a damaged owner file", encodeOwner("ada", "old").slice(0, -1), "setAside", "new", ["replace owner"]],
  ["is another's and trusted", ofGrace, "trust", "old", ["replace owner"]],
  ["is another's and must be verified", ofGrace, "verify", "new", ["replace owner"]],
  ["is another's and must be set aside", ofGrace, "setAside", "new", ["set aside [records]", "replace owner"]],
  ["is another's and undecided", ofGrace, null, null, []],
] as const)(
  "given a folder that %s, then a claim deletes nothing, and its result lasts",
  (_, owner, decision, id, changes) => {
    const disk = folderWith(owner);
    expect(claim(disk, decision)).toEqual({ ok: true, value: id });
    expect(claim(disk, null)).toEqual({ ok: true, value: id });
    expect(disk.journal).toEqual(changes);
  },
);

test("given another member's folder without records, then nothing is set aside", () => {
  const disk = folderWith(ofGrace);
  disk.files.delete("records");
  expect(claim(disk, "setAside")).toEqual({ ok: true, value: "new" });
  expect(disk.journal).toEqual(["replace owner"]);
});

test("given an owner file of a newer format, then the claim fails and changes nothing", () => {
  const disk = folderWith(sealText("adrift-owner", "ada old\n", 2));
  const message = expect.stringMatching(/^owner: .*format 2.*Install/);
  expect(claim(disk, "trust")).toEqual({ ok: false, error: { kind: "failed", message } });
  expect(disk.journal).toEqual([]);
});
