import { expect, test } from "vitest";
import { overlapsIn, sketchDiagram } from "./canvas.fixture.ts";
import { layOut, scrollFor } from "./layout.ts";
import type { DiagramData } from "./model.ts";
import { sentencesOf } from "./sentences.ts";

const box = { width: 740, height: 220 };
const data: DiagramData = {
  rows: ["n1", "n2", "n3"],
  arrows: [
    { from: "n1", to: "n2", start: 0, end: 1, label: "vote?" },
    { from: "n1", to: "n3", start: 0, end: 1, label: "vote?", isLost: true },
    { from: "n1", to: "n3", start: 4, end: null, label: "append" },
  ],
  bands: [{ row: "n1", start: 2, end: null, look: "bar", label: "leader" }],
  marks: [
    { row: "n2", at: 1, label: "x".repeat(500) },
    { row: "n3", at: 1.5, look: "print", label: "nextIndex 3" },
    { row: "n2", at: 5, look: "error", label: "threw" },
  ],
  folds: [{ start: 2, end: 4, label: "38 heartbeats" }],
};

test("each part but a print has its label, a broadcast has one, and a long one is shortened", () => {
  const { words } = sketchDiagram({ data, now: 5, end: 5 }, box);
  const labels = ["vote?", "append", "leader", `${"x".repeat(31)}…`, "!", "threw", "38 heartbeats"];
  expect(words.toSorted()).toEqual([...data.rows, ...labels].sort());
});

test("neither the picture nor the text shows the future, not even that a message will be lost", () => {
  const { words, lines } = sketchDiagram({ data, now: 0.9, end: 5 }, box);
  expect(words).toEqual(["vote?", ...data.rows]);
  expect(lines.map(({ colour }) => colour)).not.toContain("cut");
  expect(sentencesOf(data, 0.9)).toEqual([
    "“vote?” from n1 is on its way to n2",
    "“vote?” from n1 is on its way to n3",
  ]);
  expect(sentencesOf(data, 1)).toContain("“vote?” from n1 is lost on its way to n3");
});

test("of a long and crowded run, only the window is drawn, and the strong arrow keeps its label", () => {
  const routine = Array.from({ length: 20_000 }, (_, at) => ({
    from: "n1",
    to: "n2",
    start: at / 4,
    end: at / 4 + 1,
    label: "heartbeat",
  }));
  const strong = { from: "n2", to: "n1", start: 2_995, end: 2_996, label: "refused", emphasis: "strong" } as const;
  const { lines, texts, words } = sketchDiagram(
    { data: { ...data, arrows: [strong, ...routine] }, now: 3_000, end: 5_000 },
    box,
  );
  expect(lines.length).toBeLessThan(200);
  expect(words).toEqual(expect.arrayContaining(["refused", "leader"]));
  expect(overlapsIn(texts)).toEqual([]);
});

test("where arrows are kept clear, a label that would hide other arrows is left out", () => {
  const arrows = [0, 0.1, 0.2, 0.3].map((start) => ({
    from: "n1",
    to: "n2",
    start,
    end: start + 0.1,
    label: `append ${start}`,
  }));
  const labelsOf = (keepsArrowsClear: boolean) => {
    const crowd = { rows: data.rows, arrows, bands: [], marks: [], keepsArrowsClear };
    return sketchDiagram({ data: crowd, now: 9, end: 9 }, box).words.filter((word) => word.startsWith("append"));
  };
  expect(labelsOf(true).length).toBeLessThan(labelsOf(false).length);
});

test("a long run scrolls, unless all of it is to be shown", () => {
  expect(scrollFor(layOut(data.rows, 300, box), box.width, 300, 0)).toBeGreaterThan(0);
  expect(scrollFor(layOut(data.rows, 300, box, true), box.width, 300, 0)).toBe(0);
});

test("the window stands still for a step back, and follows a jump", () => {
  const layout = layOut(data.rows, 5_000, box);
  const scrolled = scrollFor(layout, box.width, 100, 0);
  expect(scrollFor(layout, box.width, 99, scrolled)).toBe(scrolled);
  expect(scrollFor(layout, box.width, 1, scrolled)).toBe(0);
});
