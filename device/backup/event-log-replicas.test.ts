import * as fc from "fast-check";
import { expect, test } from "vitest";
import { prefixBytes } from "../partitions/log/frames.ts";
import { startFile } from "../partitions/log/names.ts";
import { encodeOwner, ownerFile } from "../storage/owner-file.ts";
import { wait } from "../storage/task.ts";
import { finish } from "./directories.fixture.ts";
import { readReplicas } from "./event-log-replicas.ts";
import { boards, frameBytes, log, replicaOf, stateWithTopic, summaryOf } from "./replicas.fixture.ts";
import { restoreRules } from "./rules.ts";

type Replica = ReturnType<typeof replicaOf>;

function merge(replicas: readonly Replica[], { consumedOffset = 0, names = boards } = {}): string {
  const holders = replicas.map(({ disk }, place) => ({ board: names[place], disk, founding: "abc" }));
  return summaryOf(finish(readReplicas(stateWithTopic(1, consumedOffset), holders, restoreRules)));
}

const full = () => replicaOf("1111122222");

test("whichever bits flip, a batch is kept if any replica has it, and is named otherwise", async () => {
  const flips = fc.uniqueArray(fc.tuple(fc.nat(9), fc.nat(frameBytes - 1)), { selector: ([batch]) => batch });
  const property = fc.property(fc.array(flips, { minLength: 1, maxLength: 3 }), (damage) => {
    const replicas = damage.map((own) => own.reduce((replica, flip) => replica.flip(...flip), full().commit(100)));
    const isLost = (batch: number) => damage.every((own) => own.some(([each]) => each === batch));
    const kept = Array.from("1111122222", (epoch, batch) => (isLost(batch) ? "-" : epoch)).join("");
    const lost = Array.from(kept.matchAll(/-+/g), (gap) => `${10 * gap.index}..${10 * (gap.index + gap[0].length)}`);
    expect(merge(replicas)).toBe([kept.replace(/-+$/, ""), ...lost, isLost(9) ? "100.." : ""].join(" ").trim());
  });
  await fc.assert(property, { numRuns: 50 });
});

test.each([
  ["the first segment", 0, "----122222 0..40"],
  ["a segment in the middle", 1, "1111----22 40..80"],
  ["the last segment", 2, "11111222 80.."],
])("%s is named if it is missing, unless another replica has it", (_, segment, summary) => {
  expect(merge([full().lose(segment)])).toBe(summary);
  expect(merge([full().lose(segment), full().lose((segment + 1) % 3)])).toBe("1111122222");
});

test.each([
  [0, 1, "----122222 0..40"],
  [1, 0, "1111----22 40..80"],
  [2, 0, "11111222 80.."],
])("segment %d is named if it has the content of segment %d", (target, source, summary) => {
  const replica = full();
  const { memory, segments } = replica;
  memory.files.set(segments[target], memory.files.get(segments[source]));
  expect(merge([replica])).toBe(summary);
});

test("a diverged replica supplies only the batches from before it diverged", () => {
  expect(merge([replicaOf("111111111111"), full().flip(4).flip(5)])).toBe("11111-2222 50..60");
  expect(merge([replicaOf("1111"), replicaOf("112").flip(1)])).toBe("112");
  expect(merge([replicaOf("1111"), replicaOf("112").flip(2)], { names: ["out", "x"] })).toBe("11 20..");
});

test("where a damaged head hides the end of an epoch, an older replica supplies that batch only if it is committed", () => {
  const newer = () => replicaOf("112").flip(1, prefixBytes);
  expect(merge([newer(), replicaOf("1111")])).toBe("1-2 10..20");
  expect(merge([newer(), replicaOf("1111").commit(20)])).toBe("112");
  expect(merge([replicaOf("112").flip(1), replicaOf("1111")])).toBe("112");
});

test("where a missing segment hides the end of an epoch, an older replica supplies only committed batches", () => {
  expect(merge([full().lose(1), replicaOf("1111111").commit(50)])).toBe("11111---22 50..80");
});

test("records that an unclean election has replaced stay out, although they were committed", () => {
  expect(merge([full().flip(6), replicaOf("11111111111").commit(110)])).toBe("111112-222 60..70");
});

test("the gaps of compaction are no loss, and an intact replica is not mixed with a damaged one", () => {
  const compacted = () => replicaOf("-1--11-1--1-1");
  expect(merge([compacted()])).toBe("-1--11-1--1-1");
  expect(merge([compacted().flip(1)])).toBe("-1---1-1--1-1 20..50");
  expect(merge([replicaOf("1111111111111").flip(6), compacted()])).toBe("-1--11-1--1-1");
});

test("deleted records are no loss, and do not return from another replica", () => {
  const [deleted, unrecorded] = [full().flip(4), full()];
  for (const { logs } of [deleted, unrecorded]) finish(wait((done) => logs.log(log).deleteBefore(55, done)));
  unrecorded.memory.files.delete(startFile(log));
  for (const others of [[], [full()], [unrecorded]]) expect(merge([...others, deleted])).toBe("-----22222");
});

test("an end that no replica reaches is named", () => {
  expect(merge([full().commit(100).lose(2)])).toBe("11111222 80..100 100..");
  expect(merge([full()], { consumedOffset: 120 })).toBe("1111122222 100..120 120..");
});

test("a replica that was not in sync is kept whole, but may lack records from its high watermark on", () => {
  expect(merge([full().commit(80)], { names: ["out-of-sync"] })).toBe("1111122222 80..");
});

test("a new disk in a board that was in sync does not pass for an empty partition", () => {
  const empty = replicaOf("");
  expect(merge([empty])).toBe("");
  empty.memory.files.set(ownerFile, encodeOwner("member", "2"));
  expect(merge([empty])).toBe("0..");
});

test("a replica whose owner file cannot be read supplies its batches, but does not count as in sync", () => {
  const replica = full().commit(100);
  const read: typeof replica.disk.read = (file, done) =>
    file === ownerFile ? done({ ok: false, error: { kind: "failed", message: "EIO" } }) : replica.disk.read(file, done);
  const failing = { ...replica, disk: { ...replica.disk, read } };
  expect(merge([failing])).toBe("1111122222 100..");
  expect(merge([failing, full().flip(3)])).toBe("1111122222");
});

test("the batches that a start has removed behind damage are kept", () => {
  expect(merge([full().lose(1).restart().restart()])).toBe("1111----22 40..80 100..");
  expect(merge([full().flip(8).restart()])).toBe("11111222-2 80..90");
  expect(merge([full().lose(1).restart().append("1"), full().lose(2).restart()])).toBe("1111122222");
});

test("so are those that a leader has removed after a failed read", () => {
  const replica = full().flip(2);
  const own = replica.logs.log(log);
  own.read(20, 100, 1_000, () => own.truncate(20, () => {}));
  replica.memory.settle();
  expect(own.endOffset).toBe(20);
  expect(merge([replica])).toBe("11-1122222 20..30");
});

test("they are deleted once the log has them again, or with the log, and never follow other records", () => {
  const kept = ({ memory }: Replica) => [...memory.files.keys()].filter((file) => file.endsWith(".remnant"));
  expect(kept(full().lose(1).restart().append("122222"))).toEqual([]);
  const diverged = full().lose(1).restart().append("33");
  expect(merge([diverged])).toBe("111133");
  expect(kept(diverged.append("3333").restart())).toHaveLength(1);
  finish(wait((done) => diverged.logs.remove(log, done)));
  expect(kept(diverged)).toEqual([]);
});
