import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import type { HistoryEvent } from "../../../sim/cluster/history.ts";
import { judge } from "../../check/check.ts";
import { historyOf } from "../../check/history/operations.ts";
import { SharedTexts } from "./shared-texts.ts";

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

/** A client appends to a text and reads it, `count` times. Each answer is a new text, as from a board. */
function appendAndRead(history: HistoryEvent[], count: number): void {
  let text = "";
  for (let atUs = 0; atUs < count; atUs += 1) {
    const append = { process: "c1", op: "append", key: "text0", value: `c1-${atUs} `, atUs } as const;
    const read = { process: "c1", op: "read", key: "text0", atUs } as const;
    text += append.value;
    const [appended, seen]: readonly string[] = JSON.parse(JSON.stringify([text, text]));
    history.push({ ...append, type: "invoke" }, { ...append, type: "ok", result: appended ?? "" });
    history.push({ ...read, type: "invoke" }, { ...read, type: "ok", result: seen ?? "" });
  }
}

test("given clients that append to a text, then all their answers need little more memory than the last, judged or not", () => {
  const before = heapBytes();
  const history: HistoryEvent[] = [];
  appendAndRead(history, 1_500);
  const letters = history.reduce((sum, { result }) => sum + String(result ?? "").length, 0);
  new SharedTexts().share(history);
  expect(judge(historyOf(history)).verdict).toBe("valid");
  expect(heapBytes() - before).toBeLessThan(letters / 5);
});

test("given shared texts, then the history is the same", () => {
  const history: HistoryEvent[] = [];
  const expected: HistoryEvent[] = [];
  const texts = new SharedTexts();
  for (const count of [30, 5, 40]) {
    appendAndRead(history, count);
    appendAndRead(expected, count);
    texts.share(history);
  }
  expect(history).toEqual(expected);
});
