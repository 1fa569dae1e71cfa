import { expect, it } from "vitest";
import { createRecorder } from "./recorder.ts";

it("given overlapping calls, then each spans its own run, and a running one has an unknown outcome", async () => {
  const { record, calls } = createRecorder();
  let finish!: (answer: number) => void;
  const answer = new Promise((resolve) => {
    finish = resolve;
  });
  const slow = record("slow", () => answer, "c1");
  expect(await record("quick", async () => 1)).toBe(1);
  const [{ start }] = calls;
  expect(calls[0]).toEqual({ process: "c1", input: "slow", outcome: "info", start });
  finish(2);
  await slow;
  expect(calls).toEqual([
    { process: "c1", input: "slow", outcome: "ok", output: 2, start, end: start + 3 },
    { input: "quick", outcome: "ok", output: 1, start: start + 1, end: start + 2 },
  ]);
});

it("given two recorders, then their times can be compared", async () => {
  const [one, other] = [createRecorder(), createRecorder()];
  await one.record(1, () => 1);
  await other.record(2, () => 2);
  expect(other.calls[0].start).toBeGreaterThan(one.calls[0].end);
});

it("given errors, then they are passed on, and count as unknown unless they prove that nothing happened", async () => {
  const { record, calls } = createRecorder({ hadNoEffect: ({ message }) => message === "refused" });
  await expect(record(1, () => Promise.reject(new Error("timeout")))).rejects.toThrow("timeout");
  await expect(record(2, () => Promise.reject(new Error("refused")))).rejects.toThrow("refused");
  await expect(record(3, () => JSON.parse(""))).rejects.toThrow(SyntaxError);
  expect(calls.map(({ outcome }) => outcome)).toEqual(["info", "fail", "info"]);
});

it("given objects that change later, then the record keeps what they were", async () => {
  const { record, calls } = createRecorder();
  const list: number[] = [];
  await record(list, async () => list);
  list.push(1);
  expect(calls).toMatchObject([{ input: [], output: [] }]);
});

it("given a call that has started already, then it is refused at once", () => {
  expect(() => createRecorder().record(1, Promise.resolve())).toThrow("record needs a function");
});
