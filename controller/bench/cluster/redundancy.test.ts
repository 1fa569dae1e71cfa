import { expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { toleranceText, withSharedBrokers } from "./redundancy.ts";

// The nth letter is the machine that runs the broker of the nth board. Only x is no board.
test.each([
  ["abc", "survives 1 failure"],
  ["xxx", "survives 1 failure"],
  ["aba", "survives 0 failures, because other boards need a broker on a"],
  ["abcde", "survives 2 failures"],
  ["abcab", "survives 1 failure, because other boards need a broker on a and b"],
  ["aaaaa", "survives 0 failures, because other boards need a broker on a"],
])("given brokers on %s, then the cluster %s", (hosts, text) => {
  const boards = [...hosts].map((host, at) => ({ name: "abcde"[at], inbox: `on-${host}` }));
  const brokers = [...new Set(hosts)].map((host) => ({ name: `on-${host}`, ...(host !== "x" && { board: host }) }));
  const bench = parseBench(JSON.stringify({ boards, brokers }), "bench.yaml");
  const voters = boards.map(({ name }) => name);
  expect(toleranceText(withSharedBrokers({ failures: voters.length >> 1, weakTopics: [] }, voters, bench))).toBe(text);
});
