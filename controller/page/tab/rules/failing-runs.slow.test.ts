import { describe, expect, inject, test } from "vitest";
import { mutants } from "../../../../sim/mutants.ts";
import { damageOf } from "../../../experiment/damage.ts";
import type { Film } from "../../film/film.ts";
import { type FilmMessage, messageAt } from "../../film/film-message.ts";
import { type Branch, openingUs } from "../branch.ts";
import { explain } from "../cause/explanation.ts";
import { sending } from "../cause/film-event.ts";
import { answerOf } from "../cause/pick.ts";
import { chooseColumns } from "../log-view/columns.ts";
import { logsAt } from "../log-view/state.ts";
import { filmed, search } from "./failing-runs.fixture.ts";
import { entriesToShow, failingStarts } from "./failing-runs.ts";
import { entriesIn, internals, verdictAt } from "./verdict.fixture.ts";

const renew = "renew the starts: npm run page:failing-starts";
const phoneColumns = 4;
const opened = new Map<string, Branch>();

function startOf(mutant: string) {
  return failingStarts.find((start) => start.mutant === mutant) ?? expect.unreachable(renew);
}

/** The run that a click on the mutant opens. */
function open(mutant: string): Branch {
  const branch = opened.get(mutant) ?? filmed(search(startOf(mutant)).run ?? expect.unreachable(renew));
  opened.set(mutant, branch);
  return branch;
}

function messagesOf(film: Film): readonly FilmMessage[] {
  return Array.from({ length: film.messages.length }, (_, row) => messageAt(film, row));
}

const storyOf = (mutant: string): string =>
  open(mutant)
    .film.summary.story.map(({ text }) => text)
    .join("\n");

test("each mutant has a start, with a wrong answer if a built-in experiment shows one", () => {
  expect(
    failingStarts.map(({ mutant }) => mutant),
    renew,
  ).toEqual(mutants.map(({ name }) => name));
  const damaging = failingStarts.filter(({ mutant }) => damageOf(mutant) !== null);
  expect(damaging.filter(({ shows }) => shows !== "wrong answer")).toEqual([]);
});

/** The services elect leaders too, but without votes. */
const isRaftElection = ({ kind, text }: { kind: string; text: string }) => kind === "elected" && text.includes(" vote");

const few = ["takes-half-for-a-majority", "refuses-overtaken-requests", "answers-before-the-event", "forgets-its-term"];

describe.each(inject("isThorough") ? failingStarts : few.map(startOf))("given $mutant", ({ mutant, shows }) => {
  test(`then a click opens a run at the failure (${shows}), which does not happen without the mutant`, () => {
    const { film, run } = open(mutant);
    const atUs = openingUs(film);
    const { story, contradiction, failure } = film.summary;
    const words = {
      "wrong answer": /wrong answer/,
      "broken invariant": /breaks the invariant/,
      "no recovery": /recover/,
    };
    expect(story.findLast((line) => line.atUs <= atUs)?.text).toMatch(words[shows]);
    expect((shows === "wrong answer" ? contradiction : failure)?.atUs).toBeLessThanOrEqual(atUs);
    expect(filmed({ ...run, mutant: null }, atUs).film.summary).toMatchObject({ contradiction: null, failure: null });
  });

  test("then the verdict states that failure in plain words, with the entries that are drawn", () => {
    const branch = open(mutant);
    const { film, run } = branch;
    const atUs = openingUs(film);
    const { title, text } = verdictAt(branch, atUs);
    expect([title, run.mutant]).toEqual(["✕ Invalid", mutant]);
    expect(verdictAt(branch, 0).title).toBe("Before the failure");
    expect(film.summary.story.findLast((line) => line.atUs <= atUs)?.text).not.toMatch(internals);
    if (shows === "wrong answer") return;
    expect(text).not.toMatch(internals);
    const marked = entriesToShow(film);
    expect(new Set(entriesIn(text))).toEqual(new Set(marked));
    const runs = chooseColumns(logsAt(film, atUs), marked, phoneColumns);
    expect(marked.filter((index) => !runs.some(({ from, to }) => from <= index && index <= to))).toEqual([]);
  });

  test("then the story counts no vote that did not arrive", () => {
    const { film } = open(mutant);
    const votes = messagesOf(film).filter(
      ({ kind, isGranted, fate }) => kind === "vote" && isGranted && fate !== "lost",
    );
    for (const { atUs, text } of film.summary.story.filter(isRaftElection)) {
      const [, name, granted, term] = /^(\S+) .*?gets (\d+) of \d+ votes.*, in term (\d+)\.$/.exec(text) ?? [];
      const own = votes.filter((vote) => film.bench.boards[vote.to]?.name === name && vote.term === Number(term));
      const voters = new Set(own.filter(({ endUs }) => endUs <= atUs).map(({ from }) => from));
      expect(Number(granted), text).toBeLessThanOrEqual(voters.size + 1);
    }
  });
});

describe("given a start that no longer fails as it did", () => {
  /** The mutant breaks an invariant at the first election. */
  const endingAt = (durationUs: number) => {
    const start = startOf("takes-half-for-a-majority");
    return { ...start, experiment: { ...open(start.mutant).run.experiment, faults: [], durationUs } };
  };

  test("then later seeds are tried", () => {
    const { run: known, film } = open("takes-half-for-a-majority");
    const failureUs = film.summary.failure?.atUs ?? expect.unreachable();
    // The known seed ends just before its failure, and others elect their leader sooner.
    const { tried, run } = search({ ...endingAt(failureUs - 1), seed: known.seed, shows: "broken invariant" });
    expect(tried).toBeGreaterThan(1);
    expect(filmed(run ?? expect.unreachable()).film.summary.failure).not.toBeNull();
  });

  test("then another kind of failure is accepted at last", () => {
    expect(search(endingAt(400_000))).toMatchObject({ tried: 20, isOver: true, run: { seed: 1 } });
  });
});

describe("the sentences state what was observed", () => {
  const explainedAnswers = (mutant: string): string => {
    const branch = open(mutant);
    const answered = [...branch.film.operations].filter(({ outcome }) => outcome === "ok");
    const near = answered.filter(({ toUs }) => (toUs ?? 0) <= openingUs(branch.film)).slice(-60);
    return near.map((operation) => explain(branch, answerOf(operation)).text).join("\n");
  };

  test("given half of the boards as a majority, then the votes and the confirmations are counted", () => {
    expect(storyOf("takes-half-for-a-majority")).toContain("gets 2 of 5 votes and becomes the leader");
    expect(explainedAnswers("takes-half-for-a-majority")).toMatch(/2 of 5 boards\. That is not a majority/);
  });

  test.runIf(inject("isThorough"))(
    "given a joint configuration of which one half is ignored, then the story only lists both",
    () => {
      expect(storyOf("counts-only-the-new-half-in-joint-consensus")).toContain("jointly with the old voters");
    },
  );

  test.runIf(inject("isThorough"))("given a second vote in a term, then its explanation names the first", () => {
    const branch = open("votes-twice-in-a-term");
    const votes = messagesOf(branch.film).filter(({ kind, isGranted }) => kind === "vote" && isGranted);
    const texts = votes.map((vote) => explain(branch, sending(vote)).text);
    expect(texts[0]).toMatch(/^pi-\d votes for pi-\d in term 1\./);
    expect(texts.join("\n")).toMatch(/in which it has already voted for pi-\d/);
  });

  test("given an answer before the commit, then no commit is claimed", () => {
    expect(explainedAnswers("answers-before-commit")).toMatch(/, before it had committed entry \d+\./);
  });

  test("given acknowledgements before the flush, then no entry is called saved", () => {
    expect(explainedAnswers("acknowledges-before-durable")).toContain("acknowledge the entry");
    expect(explainedAnswers("acknowledges-before-durable")).not.toContain("saved");
  });
});
