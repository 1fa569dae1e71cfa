import { afterAll, expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { directActions, directBench, networkProblem } from "./network.ts";

const shell = createTestShell();
afterAll(() => shell.remove());

const benchOf = (text: string) => parseBench(text, "bench.yaml");
const twoCables = `boards: [pi-1]
cables: [{ name: one, ends: ["pi-1:eth0", "switch:1"] }, { name: two, ends: ["pi-1:eth1", "switch:2"] }]`;

test.each([
  ["netns", "boards: 3", null],
  ["netns", "boards: 3\ncutter: broker", /^Brokers cut the cable pi-1.*--bench netns/],
  ["rack", "boards: 3", /Add "allowNetwork: true"/],
  ["rack", "boards: 3\nallowNetwork: true", null],
  ["rack", `${twoCables}\nallowNetwork: true`, /^pi-1 has several cables/],
] as const)("on a %s bench with %j, the problem of a network is %s", (kind, text, problem) => {
  expect(networkProblem(kind, benchOf(text), "bench.yaml")).toEqual(problem && expect.stringMatching(problem));
});

test.each([
  ["firewall", [{ kind: "cut", cable: "pi-1", direction: "fromFirstEnd" }]],
  ["virtual", ["pi-2", "pi-3"].map((to) => ({ kind: "withhold", from: "pi-1", to }))],
])("given the cutter %s, then a cut of one direction affects only that direction", (cutter, actions) => {
  const wish = { kind: "one-way-cables", boards: ["pi-1"], loses: "outgoing" } as const;
  expect(directActions(wish, directBench(benchOf(`boards: 3\ncutter: ${cutter}`)))).toEqual(actions);
});

test.each([
  [["--network"], /A simulated bench cannot cut .* "--bench netns"/],
  [["--network", "--bench", "local"], /A local bench cannot cut .* "--bench netns"/],
  [["--memory-limit", "900"], /add --network/],
])("adrift test %j is refused", async (options, message) => {
  const refused = await shell.adrift(["test", ...options, "--", process.execPath]);
  expect(refused).toMatchObject({ status: 64, err: expect.stringMatching(message) });
});
