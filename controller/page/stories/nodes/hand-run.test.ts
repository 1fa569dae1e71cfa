import { expect, test } from "vitest";
import type { Action } from "../../../course/trace/play.ts";
import { nodeStories } from "./all.ts";
import type { Frame } from "./frames.ts";
import { playFrom } from "./hand-run.ts";

const tried = (frame: Frame, ...actions: Action[]) => playFrom(frame, frame.handover, actions);

test.each(["paxos", "duel", "commit"])("each step of %s can be taken over just as it is shown", (id) => {
  for (const { title, clip } of nodeStories[id]()) {
    const frame = clip.at(-1);
    const {
      trace,
      clip: [shown],
    } = tried(frame);
    expect(trace.skipped, title).toBeUndefined();
    expect(shown, title).toMatchObject({ machines: frame.machines, cables: frame.cables });
    if (trace.choices)
      expect(
        trace.choices.messages.map(({ id }) => id),
        title,
      ).toEqual([...frame.handover.sent.keys()]);
  }
});

test("given a duel, when the reader lets it run, then the diagram grows up to one decision", () => {
  const frame = [...nodeStories["duel"]()][5].clip.at(-1);
  const { trace, clip } = tried(frame, { kind: "reconnect" }, { kind: "run" });
  const { arrows, marks } = clip.at(-1).past;
  expect(trace.problem).toBeUndefined();
  expect(arrows.length).toBeGreaterThan(frame.past.arrows.length);
  expect(new Set(marks.filter(({ look }) => look === "decision").map(({ label }) => label)).size).toBe(1);
});

test.each([
  ["paxos", /has decided A, but n\d has decided B|has decided B, but n\d has decided/],
  ["commit", /n2 has committed, but n3 has aborted/],
])("the wrong rule in %s breaks the guarantee that is watched", (id, problem) => {
  const problems = [...nodeStories[id]()].map(({ clip }) => tried(clip.at(-1), { kind: "run" }).trace.problem);
  expect(problems[0]).toBeUndefined();
  expect(problems.join()).toMatch(problem);
});
