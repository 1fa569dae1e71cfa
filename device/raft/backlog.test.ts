import { expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { defaultRaftOptions } from "./options.ts";
import { Raft } from "./raft.ts";
import { rules } from "./rules.ts";
import { diskOf } from "./scripted/memory-disk.ts";

test("given a long backlog, when it is committed, then it is applied in portions, and the next deadline is immediate until all of it is applied", () => {
  const { hardState, log } = diskOf([1, 1, 1, 1, 1]);
  const options = { ...defaultRaftOptions, applyBytesMax: 80 };
  const random = { between: (min: number) => min };
  const raft = new Raft({
    id: "a",
    initial: simpleConfiguration(["a"]),
    hardState,
    log,
    options,
    rules,
    random,
    now: 0,
  });
  const portions: number[] = [];
  let now = 600_000;
  for (let wakes = 0; wakes < 20; wakes += 1) {
    raft.tick(now);
    const effects = raft.drain();
    if (effects === null) break;
    if (effects.save !== null) raft.saved(effects.save.id);
    if (effects.apply.length > 0) portions.push(effects.apply.length);
    if (raft.appliedIndex < raft.commitIndex) expect(raft.nextDeadline()).toBe(now);
    now += 1;
  }
  expect(portions).toEqual([2, 2, 2]);
  expect(raft.appliedIndex).toBe(raft.lastIndex);
});
