import { expect, test } from "vitest";
import { withCauses } from "./marks.ts";

test("a restart is a cause, but a node's first start is not", () => {
  const turnOf = (node, input) => ({ isMoment: false, messages: [], turn: { node, input, sent: [], saved: [] } });
  const steps = [turnOf("n1", "start"), turnOf("n2", "start"), turnOf("n1", "start"), turnOf("n2", "timer")];
  expect(withCauses(steps, new WeakSet()).map(({ isCause = false }) => isCause)).toEqual([false, false, true, true]);
});
