import { expect, test } from "vitest";
import { FaultLog } from "./fault-log.ts";

test.each([100, 900])("a power cut that is noted at %d begins when its last node has stopped", (nowUs) => {
  const log = new FaultLog(
    () => nowUs,
    () => undefined,
  );
  log.begin(1, { kind: "power-cut", text: "", endText: "" }, ["n0", "n1"]);
  log.noteOff(1, 520);
  log.noteOff(1, 400);
  expect(log.past).toMatchObject([{ fromUs: 520 }]);
});
