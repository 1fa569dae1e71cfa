import { expect, test } from "vitest";
import { type BoardState, nodeChangeFor, parseBoardState, whyNotInstallNode } from "./board-state.ts";

const [today, previous] = ["// adrift-node 26\n", "// adrift-label-max 8\n"];

/** A board of 0.7.0 with Adrift's own image, of whose root partition half is free. */
function stateOf(...lines: readonly string[]): BoardState {
  const image = [
    "release=0.7.0",
    "node=v20.19.2",
    "oldNode=",
    "platform=linux-arm64",
    "sizeKiB=860000",
    "freeKiB=430000",
  ];
  return parseBoardState([...image, ...lines].join("\n"));
}

test.each([
  [today, [], { kind: "install", from: "v20.19.2", platform: "linux-arm64", library: false }],
  [today, ["node=v24.1.0", "nodeProblem=no library"], { kind: "install", from: "v24.1.0", library: true }],
  [today, ["node=cannot execute"], { kind: "install", from: null }],
  [today, ["node=v26.0.0", "oldNode=v20.19.2"], null],
  [today, ["node=v27.0.0"], null],
  [previous, [], null],
  [previous, ["node=v26.0.0"], null],
  [previous, ["oldNode=v20.19.2"], null],
  [previous, ["node=v26.0.0", "oldNode=v20.19.2"], { kind: "back", from: "v26.0.0", to: "v20.19.2" }],
])("the program %j on a board with %j changes Node so: %j", (program, lines, change) => {
  expect(nodeChangeFor(program, stateOf(...lines))).toEqual(change && expect.objectContaining(change));
});

test.each([
  [[], null],
  [["freeKiB=200000"], /need 281 MB, but only 204 MB are free/],
  [["freeKiB=200000", "unusedKiB=150000"], null],
  [["sizeKiB=32000000", "freeKiB=280000"], /need 305 MB/],
  [["nodeProblem=no library"], /no library/],
  [["nodeProblem=no library", "hasApt=yes"], null],
])("the obstacle to Node 26 on the image with %j: %s", (lines, reason) => {
  expect(whyNotInstallNode(stateOf(...lines))).toEqual(reason && expect.stringMatching(reason));
});
