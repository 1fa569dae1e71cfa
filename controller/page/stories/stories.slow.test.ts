import { expect, test } from "vitest";
import { panelParts, raftPanel } from "../tab/bench/raft-panel.ts";
import { sourceOf } from "../tab/services/service-view.ts";
import { summarize } from "../tab/travel/flight.ts";
import { stories } from "./all.ts";
import { nodeStories } from "./nodes/all.ts";
import { stepsOf, storyList, told, transcriptOf } from "./stories.fixture.ts";
import type { Step } from "./story.ts";
import type { ToldStep } from "./tell.ts";

/** More does not fit on a phone above the picture. */
const textLengthMax = 240;

const ids = [...Object.keys(stories), ...Object.keys(nodeStories)];

/** The counts in a step's text, such as "3 of 5 votes", that no board shows. */
function unshownCounts({ text, branch: { film }, atUs, show, indexes }: ToldStep): readonly string[] {
  const parts = panelParts.filter((part) => part === "roles" || show.includes(part));
  const shown = film.bench.boards
    .flatMap(({ name }) => raftPanel(film, name, atUs, parts, indexes[0]).lines ?? [])
    .map((line) => line.text.replace(" ", ` of ${line.tally?.of} `));
  return (text.match(/\d of \d (votes|copies)/g) ?? []).filter((count) => !shown.includes(count));
}

/** The numbered answers, such as "stored at 11", whose arrows end at a client's panel that shows another number. */
function unshownAnswers({ service, branch, flights, atUs }: ToldStep): readonly string[] {
  const answers = flights.filter(({ isReply, endUs }) => isReply && endUs <= atUs);
  return (service?.panels(sourceOf(service, branch), atUs, true) ?? []).flatMap(({ name, lines }) => {
    const arrived = summarize(answers).find(({ to }) => to === name)?.name ?? "";
    const [sent, shown] = [arrived, lines?.[0]?.text ?? ""].map((text) => / \d+$/.exec(text)?.[0]);
    return sent && shown && sent !== shown ? [arrived] : [];
  });
}

test.each(ids)("the story %s has all its moments, and its claims are true", async (id) => {
  const steps = await stepsOf(id);
  expect(steps.map(({ text }) => text).filter((text) => text.length > textLengthMax)).toEqual([]);
  if (id in stories) expect([...steps.flatMap(unshownCounts), ...steps.flatMap(unshownAnswers)]).toEqual([]);
  await expect(transcriptOf(steps)).toMatchFileSnapshot(`transcripts/${id}.txt`);
});

test("the course has each story once", () => {
  expect(storyList.map(({ id }) => id).toSorted()).toEqual(ids.toSorted());
});

test("a story that drops a message without a word is refused", async () => {
  const { runs, steps } = stories["figure-8"];
  await expect(told({ runs, steps: steps.map((step) => ({ ...step, text: "" })) })).rejects.toThrow("drops a message");
});

const never = { text: "No", happens: () => false };

test.each<[Partial<Step>, string]>([
  [{ claims: ({ boards }) => ({ "there are five": boards.length === 5 }) }, "not true at 0 µs that there are five"],
  [{ at: (run) => run.when((now) => now.boardsThatAre("leader").length === 2) }, "The run has no moment after 0 µs"],
  [{ at: () => 2_000_000 }, "it ends at 1000000 µs"],
  [{ text: ({ leader }) => leader }, "The run has no leader"],
  [{ predict: { question: "Yes?", choices: [never, never] } }, "0 of the prediction's choices happen"],
  [{ act: { prompt: "Cut it.", button: "Cut" } }, "The run has no act"],
])("a story that the run does not bear out is refused: %#", async (step, reason) => {
  const runs = { only: { bench: "three-boards", experiment: "quiet", seed: 1, untilUs: 1_000_000 } };
  await expect(told({ runs, steps: [{ title: "A lie", text: "", show: [], ...step }] })).rejects.toThrow(reason);
});
