import { expect, test } from "vitest";
import { type DiskResult, type Done, success } from "./disk.ts";
import { Lock, run, type Task, unlessMissing, wait } from "./task.ts";

const full = { ok: false, error: { kind: "full", message: "The disk is full." } } as const;
const missing = { ok: false, error: { kind: "missing", message: "There is no such file." } } as const;
const seven = { ok: true, value: 7 } as const;

test.each([
  ["succeeds", seven, seven, seven],
  ["finds no file", missing, missing, success],
  ["fails", full, full, full],
])(
  "given an operation that %s, then a task ends with that result, unless it expects a missing file",
  (_, result, ...expected) => {
    const results: DiskResult<unknown>[] = [];
    for (const waitFor of [wait, unlessMissing]) {
      const task = waitFor<number>((done) => done(result));
      run(task, (ended) => results.push(ended));
    }
    expect(results).toEqual(expected);
  },
);

test("given a bug in a task, then it is thrown, and not reported as a failure of the disk", () => {
  const task = (function* (): Task<null> {
    yield* wait((done) => done(success));
    throw new TypeError("A bug.");
  })();
  expect(() => run(task, () => {})).toThrow("A bug.");
});

test.each([undefined, 3])(
  "given a lock whose limit is %s, then tasks start in order as others succeed or fail",
  (holdersMax) => {
    const lock = new Lock(holdersMax);
    // The second round shows that the first has returned each place exactly once.
    for (const result of [full, success]) {
      const started: Done<null>[] = [];
      const ended: unknown[] = [];
      const numbers = [0, 1, 2, 3, 4];
      for (const number of numbers) {
        run(lock.hold(wait<null>((done) => started.push(done))), (outcome) => ended.push([number, outcome]));
      }
      for (const number of numbers) {
        expect(started).toHaveLength(Math.min(number + (holdersMax ?? 1), numbers.length));
        expect(lock.waiting).toBe(numbers.length - started.length);
        started[number]?.(result);
      }
      expect(ended).toHaveLength(numbers.length);
      expect(ended).toEqual(expect.arrayContaining(numbers.map((number) => [number, result])));
    }
  },
);

test("given a long queue of tasks that never wait, then all run in order, without overflowing the stack", () => {
  const lock = new Lock();
  const first: Done<null>[] = [];
  run(lock.hold(wait<null>((done) => first.push(done))), () => {});
  let ended = 0;
  for (let number = 0; number < 5_000; number += 1) {
    run(lock.hold(wait((done) => done(success))), () => {
      if (number === ended) ended += 1;
    });
  }
  first[0]?.(success);
  expect(ended).toBe(5_000);
});
