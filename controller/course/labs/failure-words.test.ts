/** A failure's heading and hints must fit it, whichever search has found it. */

import { expect, test } from "vitest";
import { grade } from "../grade.ts";
import { hintsFor } from "../hint.ts";
import { findLab } from "../lab-folders.ts";
import { bundleOfLab } from "../script/bundle.ts";
import { loadLearner } from "../script/learner.ts";
import { allChecks } from "./checks.ts";

const map = JSON.stringify({ version: 3, sources: [], names: [], mappings: "" });

/** Makes a model answer for lab 21 ignore the empty text. */
const withoutEmptyText = `
  const right = module.exports.default;
  module.exports = { default(...given) {
    const handlers = right(...given);
    return { ...handlers, propose: (body) => void (body.value && handlers.propose(body)) };
  } };`;

test.each([
  ["21", "wrong/half-is-enough.patch", "", "paxos-one-value", "half"],
  ["21", "answer/paxos.ts", withoutEmptyText, "paxos-progress", "empty-text"],
  ["22", "wrong/guesses-abort.patch", "", "transfer-network", "guesses"],
  ["22", "wrong/shard-aborts-at-a-restart.patch", "", "transfer-crashes", "guesses"],
] as const)(
  "given a random run of lab %s that fails %s, then its hint is shown",
  async (number, file, added, check, hint) => {
    const lab = findLab(number);
    const bundle = await bundleOfLab(lab, file);
    if ("problem" in bundle) throw new Error(bundle.problem);
    const learner = loadLearner({ ...bundle, code: bundle.code + added });
    for (let seed = 1; seed <= 200; seed += 1) {
      const failure = allChecks[check].trySeed?.(learner, seed);
      if (!failure?.found.includes("random run")) continue;
      return expect(hintsFor(lab, { ...failure, check, prints: [] }, "")[0]?.name).toBe(hint);
    }
    expect.unreachable();
  },
);

test.each([
  ["fenced", "({ read: () => false, write: () => false })", /never refuses the client that has the lock/],
  ["fenced", "({ read: () => 7, write: () => true })", /a read returns the balance/],
  ["consistent", "({ broadcast() {}, receive() {} })", /if n1 is honest/],
] as const)(
  "given code that breaks another promise than that of %s, then the heading names it",
  (check, made, promise) => {
    const result = grade(allChecks, { code: `exports.default = () => ${made};`, map }, [check], null);
    expect(result).toMatchObject({ failure: { promise: expect.stringMatching(promise) } });
  },
);

test("given a proposer that tries until the run ends, then the problem does not claim that its timers have stopped", () => {
  const code = `exports.default = (node) => ({ propose: function again() { node.after(1e9, again); } });`;
  const { failure } = allChecks["paxos-progress"].search(loadLearner({ code, map }));
  expect(failure?.problem).toContain("the nodes keep trying in vain");
});

test("given a node of lab 21 that restarts, then its clock begins at 0 again", () => {
  const code = `exports.default = (node, decide) => (node.nowMs > 0 && decide("late"), { propose() {} });`;
  const learner = loadLearner({ code, map });
  for (let seed = 1; seed <= 10; seed += 1) expect(allChecks["paxos-restarts"].trySeed?.(learner, seed)).toBeNull();
});
