import { describe, expect, test } from "vitest";
import { overlapsIn, sketchDiagram } from "../../diagram/canvas.fixture.ts";
import { heightFor } from "../../diagram/layout.ts";
import { sentencesOf } from "../../diagram/sentences.ts";
import { nodeStories } from "./all.ts";
import { durationMsOf, frameAt } from "./frames.ts";
import { diagramOf } from "./node-story.ts";

describe.each(["paxos", "duel", "commit", "generals", "broadcast", "liar", "order"])("the diagram of %s", (id) => {
  const steps = [...(nodeStories[id]?.() ?? expect.unreachable())];
  const diagramsAt = (part: number) =>
    steps.map((step) => ({
      step,
      ...(diagramOf(steps, step, frameAt(step.clip, part * durationMsOf(step.clip))) ?? expect.unreachable()),
    }));

  test.each([1280, 390])("has no label that is covered or clipped, also while a step plays, at %i px", (width) => {
    for (const diagram of [0, 0.3, 1].flatMap(diagramsAt)) {
      const height = heightFor(diagram.data.rows.length);
      const { texts } = sketchDiagram(diagram, { width, height });
      const clipped = texts.filter(
        ({ left, right, top, bottom }) => left < 0 || right > width || top < 0 || bottom > height,
      );
      expect([...overlapsIn(texts), ...clipped], diagram.step.title).toEqual([]);
    }
  });

  test("labels all that a step adds, on a laptop", () => {
    for (const diagram of diagramsAt(1)) {
      const { rows, arrows, bands, marks } = diagram.data;
      const { words } = sketchDiagram(diagram, { width: 1280, height: heightFor(rows.length) });
      const added = [...arrows, ...bands, ...marks].filter(({ emphasis }) => emphasis === "strong");
      expect(
        added.filter(({ label }) => label && !words.includes(label)),
        diagram.step.title,
      ).toEqual([]);
    }
  });

  test("shows no arrival, loss or note before it happens", () => {
    for (const { step, data, now } of diagramsAt(0.001).filter(({ step }) => step.clip[1]?.messages.length)) {
      const before = step.clip[0].past ?? expect.unreachable();
      const added = sentencesOf(data, now).filter((sentence) => !sentencesOf(before, before.now).includes(sentence));
      for (const sentence of added) expect(sentence).toContain("is on its way");
    }
  });
});
