import { expect, test } from "vitest";
import { runModel } from "./model-file.ts";

/** Passes time without a CPU, as a paused process does. Only a timeout ends it. */
const pause = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);

test("a call that the timeout ends without its CPU time starts again", () => {
  let attempts = 0;
  const work = () => (attempts++ === 0 ? pause() : "done");
  expect(runModel("model.ts", 500, work)).toBe("done");
});

test("a call that never gets its CPU time gives no verdict, and no blame", () => {
  expect(() => runModel("model.ts", 200, pause)).toThrow(expect.objectContaining({ kind: "unknown" }));
});
