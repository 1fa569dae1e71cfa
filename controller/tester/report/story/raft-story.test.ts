import { expect, test } from "vitest";
import { foldRequests } from "./raft-story.ts";

test("given a node that refuses many requests alike, then the story has the first one and the number of the others", () => {
  const refused = (node: string, value: number) => `A client sends ${node} "write ${value}", and gets error 11.`;
  const texts = [
    "n0 leads term 1.",
    ...[8, 9, 10, 11].map((value) => refused("n0", value)),
    refused("n1", 12),
    refused("n1", 13),
  ];
  const steps = texts.map((text, atUs) => ({ atUs, text, kind: atUs === 0 ? undefined : atUs < 5 ? "n0" : "n1" }));
  expect(foldRequests(steps).map(({ text }) => text)).toEqual([
    "n0 leads term 1.",
    refused("n0", 8),
    "The same happens to the next 3 requests.",
    refused("n1", 12),
    refused("n1", 13),
  ]);
});
