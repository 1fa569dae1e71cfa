import { expect, test } from "vitest";
import { ObstacleLog } from "./obstacle-log.ts";

const voters = ["a", "b", "c"];
const own = { member: "a", role: "follower", leader: null, lastIndex: 9, voters, learners: [], boards: voters };

test("a board logs an obstacle once it has lasted, and again only after a change", () => {
  const lines: string[] = [];
  const log = new ObstacleLog((message, { kind }) => lines.push(`${kind}: ${message}`));
  const run = (checks: number, ...others: string[]) => {
    for (let count = 0; count < checks; count += 1) {
      for (const from of others) log.note({ from, status: { ...own, member: from } });
      log.check(own);
    }
    return lines.splice(0);
  };
  expect([...run(4), ...run(20, "b")]).toEqual([]);
  expect(run(60)).toEqual(["majorityAbsent: this board does not take part"]);
  expect(run(60, "b", "d")).toEqual(["unlisted: another board does not take part"]);
  expect(run(60)).toHaveLength(1);
});

test("a board whose broker has other keys logs that, and does not advise a recovery", () => {
  const reasons: unknown[] = [];
  const log = new ObstacleLog((_, { reason }) => reasons.push(reason));
  for (let count = 0; count < 20; count += 1) log.check(own, ["hub"]);
  expect(reasons).toEqual([
    expect.stringMatching(/^a: it waits .* hub answers with other keys/),
    expect.stringMatching(/^hub: it answers with other keys/),
  ]);
  expect(reasons.join()).not.toContain("recover");
});
