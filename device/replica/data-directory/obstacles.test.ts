import { expect, test } from "vitest";
import { obstaclesOf } from "./obstacles.ts";

const voters = ["a", "b", "c"];
const base = {
  role: "follower",
  leader: null,
  term: 1,
  lastIndex: 9,
  founding: "1",
  voters,
  learners: [],
  boards: voters,
};
const leads = { role: "leader", leader: "a" };
const blank = { lastIndex: 0, founding: undefined };
const withoutC = { ...leads, voters: ["a", "b"], pinned: ["c"] };

function find(boards: object, otherKeys: readonly string[] = []) {
  const statuses = new Map(Object.entries(boards).map(([member, own]) => [member, { ...base, member, ...own }]));
  return obstaclesOf(statuses, (...words) => words.join(" "), otherKeys);
}

test.each([
  ["an election", { a: {}, b: {} }],
  ["a founding", { a: blank, b: blank }],
  ["a board that reads its card", { a: {}, b: { ...blank, role: "opening", voters: [] } }],
  ["one empty card", { a: {}, b: {}, c: { ...blank, member: "c#2" } }],
  ["a removed board that is off", { a: withoutC, b: {} }],
  ["a foreign card, which has its own report", { a: {}, b: {}, c: { strangers: ["a", "b"] } }],
])("there is no obstacle in %s", (_, boards) => {
  expect(find(boards)).toEqual([]);
});

test.each([
  ["d", "unlisted", /board.yaml of a, b.*members add d/, { a: leads, b: {}, d: blank }],
  ["c", "unlisted", /is a member.*of b,.*members remove c/, { a: leads, b: { boards: ["a", "b"] } }],
  ["c", "removed", /members add c/, { a: withoutC, c: {} }],
  ["c", "removed", /serves no client/, { c: { isRemoved: true } }],
  ["a", "replaced", /cluster of b.*untouched.*"recover --from a"/, { a: { replacedBy: "b" } }],
  ["c", "demoted", /members add c/, { a: { ...withoutC, learners: ["c"] }, c: {} }],
  ["c", "tooOld", /version 0.6.0.*"deploy"/, { a: { ...leads, version: "0.7.0" }, c: { version: "0.6.0" } }],
  ["a", "majorityAbsent", /b, c cannot be reached.*Start/, { a: {} }],
  ["a", "majorityAbsent", /and c cannot/, { a: {}, b: { ...blank, member: "b#2" } }],
  ["a", "majorityAbsent", /b, c cannot vote.*recover/, { a: {}, b: { doubtedBy: ["a"] } }],
  [
    "a",
    "majorityLost",
    /b, c.*only copy.*recover/,
    { a: {}, b: { ...blank, member: "b#2" }, c: { role: "opening", damage: "x" } },
  ],
  ["a", "majorityLost", /b, c is gone/, { a: {}, b: { ...blank, member: "b#2" }, c: { strangers: ["a"] } }],
  ["a", "majorityLost", /b, c is gone/, { a: { strangers: ["c"] }, b: { ...blank, doubtedBy: ["a"] }, c: {} }],
  ["b", "doubted", /a may hold the only copy.*recover/, { a: {}, b: { ...blank, doubtedBy: ["a"] } }],
  ["b", "doubted", /remove that disk and keep it/, { a: {}, b: { doubtedBy: ["a"] } }],
  [
    "b",
    "damaged",
    /log-1 is damaged.*keep this board's data directory/,
    { b: { role: "opening", damage: "log-1 is damaged" } },
  ],
  ["b", "blankFounder", /while a has the data/, { a: {}, b: blank }],
])("%s is %s: %s", (name, kind, text, boards) => {
  const found = find(boards).find(({ board }) => board === name);
  expect(found?.kind).toBe(kind);
  expect(`${found?.what}. ${found?.cure}`).toMatch(text);
  // The cluster may be serving on a board that answers with other keys.
  for (const { cure } of find(boards, ["e"])) expect(cure).not.toContain('"recover"');
});

test("a board that answers with other keys is shown as that, and not as unreachable", () => {
  expect(find({ a: {} }, ["b", "c"])).toMatchObject([
    { board: "a", kind: "majorityAbsent", what: expect.stringMatching(/b, c answer with other keys$/) },
    { board: "b", kind: "otherKeys", cure: expect.stringContaining("--new-keys") },
    { board: "c", kind: "otherKeys" },
  ]);
  expect(find({ a: leads, b: {} }, ["c"])).toMatchObject([{ board: "c", kind: "otherKeys" }]);
});
