import { expect, test } from "vitest";
import { Removal } from "./removal.ts";
import { Witness } from "./witness.ts";

const stamp = { member: "a", life: 1, founding: null, started: 0, saved: 1 };

/** The board `c`, on a disk whose writes end only with `finishWrite`. */
function open({ label = 7, commonFormat = 8 } = {}) {
  const pending: ((result: object) => void)[] = [];
  const written: string[] = [];
  const witness = new Witness({
    replace: (_file, bytes, done) => {
      written.push(Buffer.from(bytes).toString());
      pending.push(done);
    },
  });
  const storage = { label, save: (_batch, done) => pending.push(done) };
  const raft = { commitIndex: 0, termAt: () => null };
  const settings = { board: "c", clock: { monotonicUs: () => 0 } };
  const removal = new Removal(raft, { storage, witness, formats: { common: () => commonFormat } }, settings);
  return {
    removal,
    witness,
    report: () => removal.note({ ...stamp, removed: { boards: ["c"], index: 5, term: 1 } }, stamp),
    finishWrite: () => pending.shift()({ ok: true }),
    state: () => ({ mustWait: removal.continueStoring(), isSent: written.some((text) => text.includes('"removal"')) }),
  };
}

test("given a label that is being raised, then a shutdown waits until the disk has got the removal", () => {
  const { report, finishWrite, state } = open();
  report();
  expect(state()).toEqual({ mustWait: true, isSent: false });
  finishWrite();
  expect(state()).toEqual({ mustWait: false, isSent: true });
});

test("given an earlier write of the same file, then the removal follows it without a further stamp", () => {
  const { witness, report, finishWrite, state } = open({ label: 8 });
  witness.note(stamp, 0);
  report();
  expect(state()).toEqual({ mustWait: true, isSent: false });
  finishWrite();
  expect(state()).toEqual({ mustWait: false, isSent: true });
});

test("given no removal, or a member that is too old for its format, then a shutdown does not wait", () => {
  const { removal, report } = open({ commonFormat: 7 });
  expect(removal.continueStoring()).toBe(false);
  report();
  expect(removal.continueStoring()).toBe(false);
});
