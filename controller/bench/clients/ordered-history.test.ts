import { expect, test } from "vitest";
import { OrderedHistory } from "./ordered-history.ts";

test("given a board that is cut off, then the others' operations wait for its own, and all come in the order of time", () => {
  const recorded: string[] = [];
  const history = new OrderedHistory(["a", "b"], ({ process }, atUs) => recorded.push(`${process}${atUs}`));
  const invoke = (board: string, atUs: number) =>
    history.add(board, atUs, { process: board, type: "invoke", op: "read", key: "k" });
  history.add("a", 10, null);
  for (const atUs of [5, 20, 40]) invoke("b", atUs);
  expect([recorded, history.slowest]).toMatchObject([["b5"], { board: "a", untilUs: 10 }]);
  for (const atUs of [15, 30, 50]) invoke("a", atUs);
  expect(recorded).toEqual(["b5", "a15", "b20", "a30", "b40"]);
});
