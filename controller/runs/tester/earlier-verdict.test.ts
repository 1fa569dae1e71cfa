import { expect, test } from "vitest";
import type { StoredRecords } from "../../tester/report/walkthrough/model.ts";
import { withFactsAsFields } from "./earlier-verdict.ts";

const records: StoredRecords = {
  command: "node server.js",
  events: [],
  calls: [],
  logLines: [],
  verdict: "invalid",
  promises: [],
  failure: null,
  faults: [],
  seed: 1,
  time: "real",
};
const period = { kind: "partition", endText: "", fromUs: 0, toUs: 1 };

test("given the sentences of an earlier release, then the nodes of its faults and of its failure are fields", () => {
  const faults = [{ ...period, text: "n1 is separated from n0. n1 cannot reach the backing services." }];
  const failure = { message: "n2 ended by itself.", lastErrors: [] };
  const completed = withFactsAsFields({ ...records, faults, failure });
  const nodesIn = (words: readonly string[] = []) => words.filter((word) => /^n\d$/.test(word));
  const [{ targets, apartFromServices }] = completed.faults;
  expect([nodesIn(targets)[0], nodesIn(apartFromServices), completed.failure?.node]).toEqual(["n1", ["n1"], "n2"]);
});

test("given a verdict with those fields, then its sentences are not read", () => {
  const faults = [{ ...period, text: "n1 cannot reach the backing services.", targets: ["n0"] }];
  const failure = { message: "n2 ended by itself.", lastErrors: [], node: null };
  expect(withFactsAsFields({ ...records, faults, failure })).toEqual({ ...records, faults, failure });
});
