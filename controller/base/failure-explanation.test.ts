import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { mutants } from "../../sim/mutants.ts";
import { sentencesOf, unknownCause } from "./failure-explanation.ts";
import { invariantInWords } from "./failure-explanation-words.ts";

const internalWords = /\b(ISR|ELR|lagMax|ONCE|token|watermark|tombstone|batch)\b/;

test("the mutants of the cache and the event log are described without internal words", () => {
  const ofServices = mutants.filter(({ service }) => service === "cache" || service === "event-log");
  const texts = ofServices.flatMap(({ consequence, decision }) => [consequence, decision]);
  expect(texts.length).toBeGreaterThan(0);
  expect(texts.filter((text) => internalWords.test(text))).toEqual([]);
});

test("the documented invariants of the cache and the event log are shown without internal words", () => {
  const page = readFileSync(new URL("../../docs/reference/invariants.md", import.meta.url), "utf8");
  const sections = page.split(/^#+ /m).filter((section) => /^The (cache|event log)\n/.test(section));
  const names = sections.flatMap((section) => section.match(/(?<=^\| `)[^`]+/gm) ?? []);
  expect(names).toContain("a partition's leader was in the ISR or ELR");
  expect(names.map(invariantInWords).filter((text) => internalWords.test(text))).toEqual([]);
});

test("given the page's own client with two open requests, then the sentences address the reader", () => {
  const sentences = sentencesOf({
    kind: "wrong answer",
    observed: { atUs: 1, text: "you.2 read x." },
    impossible: { atUs: 1, text: "No order fits you's write and you.2's read." },
    cause: unknownCause("Unknown."),
  });
  expect(sentences.map(({ text }) => text)).toEqual([
    "You read x.",
    "No order fits your write and your read.",
    "Unknown.",
  ]);
});
