import { expect, test, vi } from "vitest";
import { Turn } from "./turn.ts";

const noClients = () => Number.POSITIVE_INFINITY;
const nextTurn = () => new Promise((resolve) => setImmediate(() => setImmediate(resolve)));

test("given an idle turn, when one input arrives, then it is processed immediately and alone", () => {
  const taken: number[] = [];
  const turn = new Turn((inputs) => taken.push(inputs.length), noClients);
  turn.input(() => undefined);
  expect(taken).toEqual([1]);
});

test("given a turn that has processed its first input, when more arrive, then they are processed together at its end, in order", async () => {
  const taken: string[] = [];
  const batches: number[] = [];
  const turn = new Turn((inputs) => {
    batches.push(inputs.length);
    for (const input of inputs) input();
  }, noClients);
  for (const name of ["a", "b", "c"]) turn.input(() => taken.push(name));
  expect(taken).toEqual(["a"]);
  await nextTurn();
  expect(taken).toEqual(["a", "b", "c"]);
  expect(batches).toEqual([1, 2]);
});

test("given a batch that is being processed, when an input arrives, then it follows the whole batch", async () => {
  const taken: string[] = [];
  const turn = new Turn((inputs) => {
    for (const input of inputs) input();
  }, noClients);
  turn.input(() => taken.push("a"));
  turn.input(() => turn.input(() => taken.push("c")));
  turn.input(() => taken.push("b"));
  await nextTurn();
  await nextTurn();
  expect(taken).toEqual(["a", "b", "c"]);
});

test("given a turn that has ended, when the next input arrives, then it is processed immediately", async () => {
  const batches: number[] = [];
  const turn = new Turn((inputs) => batches.push(inputs.length), noClients);
  turn.input(() => undefined);
  await nextTurn();
  turn.input(() => undefined);
  expect(batches).toEqual([1, 1]);
});

test("given a client that must wait long, when another must wait only briefly, then clients are served after the brief wait", () => {
  vi.useFakeTimers();
  const waitsMs = [100, 1, Number.POSITIVE_INFINITY];
  let served = 0;
  const serve = (): number => {
    served += 1;
    return waitsMs[served - 1] ?? Number.POSITIVE_INFINITY;
  };
  const turn = new Turn((inputs) => {
    for (const input of inputs) input();
  }, serve);
  turn.serveClients();
  vi.advanceTimersByTime(0);
  turn.serveClients();
  vi.advanceTimersByTime(2);
  vi.useRealTimers();
  expect(served).toBe(3);
});
