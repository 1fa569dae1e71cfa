import { expect, test } from "vitest";
import { MemoryDisk } from "../../storage/memory-disk.fixture.ts";
import { sealText } from "../../storage/sealed-text.ts";
import { Witness } from "./witness.ts";

const stampOf = (saved: number, life = 1, member = "pi-2") => ({
  member,
  life,
  founding: { id: "a" },
  started: 0,
  saved,
});
const sightingsOf = (witness: Witness) => Object.fromEntries(witness.sightingsIn("a"));

function load(disk: MemoryDisk): Witness {
  const witness = new Witness(disk);
  witness.load(() => undefined);
  disk.settle();
  return witness;
}

/** A witness in the cluster `a` that has stored record 9 of pi-2 at the time 0. */
function start() {
  const disk = new MemoryDisk();
  const witness = load(disk);
  witness.enter("a");
  witness.note(stampOf(9), 0);
  const restarted = (): Witness => {
    disk.settle();
    return load(disk.copy());
  };
  disk.settle();
  return { disk, witness, restarted };
}

test("given steady progress, then the file is written every 5 s, and neither a late stamp nor silence changes it", () => {
  const { disk, witness, restarted } = start();
  const storedAfter = (saved: number, nowUs: number): number => {
    witness.note(stampOf(saved), nowUs);
    return sightingsOf(restarted())["pi-2"].saved;
  };
  expect([storedAfter(11, 4_999_999), storedAfter(10, 5_000_000), storedAfter(11, 20_000_000)]).toEqual([9, 11, 11]);
  expect(disk.journal).toHaveLength(2);
});

test("given a slow or failed write, then the next one waits for it, and stores what is missing", () => {
  const { disk, witness, restarted } = start();
  disk.error = { kind: "full", message: "The disk is full." };
  for (const nowUs of [5_000_000, 10_000_000]) witness.note(stampOf(nowUs), nowUs);
  expect(disk.journal).toHaveLength(2);
  for (const nowUs of [15_000_000, 20_000_000]) {
    disk.settle();
    witness.note(stampOf(1), nowUs);
  }
  disk.error = null;
  expect(sightingsOf(restarted())["pi-2"].saved).toBe(10_000_000);
});

test.each([
  ["that process", stampOf(9), []],
  ["another process of that member", stampOf(9, 2), ["pi-2"]],
  ["another member", stampOf(9, 1, "pi-3"), ["pi-2"]],
])(
  "given a sighting, when %s is forgotten, then the file has it only if it came from another process",
  (_, stamp, members) => {
    const { witness, restarted } = start();
    witness.forget(stamp, 1);
    expect(Object.keys(sightingsOf(restarted()))).toEqual(members);
  },
);

test("given more than 64 members, then the one that has not started for the longest time is forgotten", () => {
  const { witness } = start();
  const others = Array.from({ length: 63 }, (_, number) => `pi-3.${number}`);
  for (const member of others) witness.note(stampOf(1, 1, member), 0);
  for (const stamp of [stampOf(10, 2), stampOf(2, 1, "pi-3.0"), stampOf(1, 1, "pi-4")]) witness.note(stamp, 0);
  expect(new Set(witness.sightingsIn("a").keys())).toEqual(new Set([...others.slice(1), "pi-2", "pi-4"]));
});

test.each([
  [null, { index: 2, term: 1 }, 1],
  ["a", { index: 2, term: 1 }, 1],
  ["b", null, 0],
])(
  "given a removal of format 8, when the board enters the cluster %s, then the removal is %j",
  (cluster, removal, members) => {
    const disk = new MemoryDisk();
    const stored = { founding: "a", members: [["pi-2", 1, 9]], removal: { index: 2, term: 1 } };
    disk.files.set("peers", sealText("adrift-peers", JSON.stringify(stored)));
    const next = load(disk);
    next.enter(cluster);
    expect([next.removal, next.sightingsIn(cluster ?? "a").size]).toEqual([removal, members]);
  },
);

test("given a file with invalid parts, then only the valid ones count, and none if its checksum is wrong", () => {
  const disk = new MemoryDisk();
  const members = [["pi-2", 1, 9], [3, 1, 9], ["pi-4", -1, 9], ["pi-5", 1, "9"], null];
  for (const removal of [{ index: 2 }, { term: 1 }]) {
    disk.files.set("peers", sealText("adrift-peers", JSON.stringify({ founding: "a", members, removal })));
    expect([load(disk).removal, sightingsOf(load(disk))]).toEqual([null, { "pi-2": { life: 1, saved: 9 } }]);
  }
  disk.files.get("peers").fill(0x30, 0, 8);
  expect([load(disk).founding, sightingsOf(load(disk))]).toEqual([null, {}]);
});
