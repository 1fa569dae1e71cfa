import { describe, expect, test } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { lawful } from "../../../../sim/laws.ts";
import { mutants } from "../../../../sim/mutants.ts";
import { builtInBench, builtInExperiment } from "../../../base/built-in.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import { allParts } from "../../../experiment/parts.ts";
import { Film } from "../../film/film.ts";
import { isFetch, messageAt } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { Recorder } from "../../film/recorder.ts";
import type { Branch } from "../branch.ts";
import { logAt } from "../logs.ts";
import { layOut } from "../timeline/layout.ts";
import { clientLines } from "../timeline/operations.ts";
import { explain } from "./explanation.ts";
import { campaignOf, electionOf, type FilmEvent, sending } from "./film-event.ts";
import { answerOf, pickEvent } from "./pick.ts";

/** The cable of the leader, pi-3, is cut after 5 s, and pi-4 is elected. */
const branch = record("cut-leader", 7_000_000);
const { film } = branch;

function record(name: string, untilUs: number, mutant: string | null = null): Branch {
  return recordText(builtInExperiment(name)?.text ?? "", untilUs, mutant);
}

function recordText(text: string, untilUs: number, mutant: string | null = null): Branch {
  const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");
  const experiment = parseExperiment(text, "experiment.yaml");
  const laws = mutants.find((each) => each.name === mutant)?.laws ?? lawful;
  const recorder = new Recorder(experiment, bench, { seed: 6, laws, showsDamage: mutant !== null }, allParts);
  const recorded = new Film(bench);
  recorder.session.to(untilUs);
  recorded.append(recorder.takePart());
  return { film: recorded, run: { bench, experiment, seed: 6, mutant, acts: [] } };
}

/** How many events of each kind belong to the chain of an event. */
function describeChain(event: FilmEvent | null, run = branch) {
  const { chain, text } = explain(run, event ?? expect.unreachable());
  return { before: countKinds(chain.before.map((cause) => cause.event)), after: countKinds(chain.after), text };
}

function countKinds(events: readonly FilmEvent[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const event of events) {
    const name =
      event.kind === "message" ? `${event.message.kind}${event.message.isReply ? " reply" : ""}` : event.kind;
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}

function findMessage(test: (message: ReturnType<typeof messageAt>) => boolean): FilmEvent {
  for (let row = 0; row < film.messages.length; row += 1)
    if (test(messageAt(film, row))) return sending(messageAt(film, row));
  return expect.unreachable();
}

function findOperation(test: (operation: FilmOperation) => boolean): FilmEvent {
  return answerOf([...film.operations].find(test) ?? expect.unreachable());
}

describe("what led to an event, and what followed from it", () => {
  test("given an election, then it is the silence and the votes that arrived in time; all boards are informed", () => {
    const { before, after, text } = describeChain(electionOf(film, 3, 2));
    expect(before).toMatchObject({ heartbeat: 1, timeout: 1, vote: 2, "vote reply": 2 });
    expect(after).toEqual({ append: 4 });
    expect(text).toMatch(/^pi-\d and pi-\d vote for pi-4\. In all, it has 3 of 5 votes, and leads in term 2\.$/);
  });

  test("given a board that is cut off, then its requests for votes have no effect", () => {
    const { after, text } = describeChain(campaignOf(film, 2, 6_900_000));
    expect(Object.keys(after)).toEqual(["preVote"]);
    expect(text).toBe("pi-3 has no leader, so it asks for votes. No board answers.");
  });

  test("given a write, then it is the majority that acknowledged its entry, but no other board", () => {
    const write = findOperation(({ entry, fromUs }) => entry !== null && fromUs > 3_000_000);
    expect(describeChain(write)).toEqual({
      before: { request: 1, append: 2, "append reply": 2, commit: 1 },
      after: {},
      text: expect.stringMatching(
        /^pi-3 answers c\d after pi-\d and pi-\d acknowledge the entry: with itself, 3 of 5 boards\.$/,
      ),
    });
  });

  test("given a read, then it is the majority that confirmed the leader", () => {
    const read = findOperation(({ entry, fromUs }) => entry === null && fromUs > 3_300_000);
    expect(describeChain(read)).toEqual({
      before: { request: 1, heartbeat: 2, "heartbeat reply": 2 },
      after: {},
      text: expect.stringMatching(
        /^Before pi-3 answers c\d, pi-\d and pi-\d confirm that it still leads: 3 of 5 boards\.$/,
      ),
    });
  });

  test("given an operation that waited for a new leader, then the election belongs to it", () => {
    const late = findOperation(({ entry, fromUs, toUs }) => entry !== null && (toUs ?? 0) - fromUs > 300_000);
    const { before, text } = describeChain(late);
    expect(before).toMatchObject({ elected: 1, commit: 1 });
    expect(text).toMatch(
      /^c\d waited 0\.\d\d s: until pi-4 was elected, and 3 of 5 boards had acknowledged the entry\.$/,
    );
  });

  test("given a vote, then it is led to by its request, and is followed by the election", () => {
    const vote = findMessage(({ kind, isGranted, term }) => kind === "vote" && isGranted && term === 2);
    const { before, after } = describeChain(vote);
    expect(before).toMatchObject({ vote: 1, timeout: 1 });
    expect(after).toMatchObject({ elected: 1 });
  });

  test("given a lost message, then the sentence names the cut cable, and nothing follows", () => {
    const lost = findMessage(({ fate, kind }) => fate === "lost" && kind === "heartbeat");
    expect(describeChain(lost)).toMatchObject({
      after: {},
      text: expect.stringMatching(/^pi-3 tells pi-\d that it still leads\. It never arrives: cable pi-3 is cut\.$/),
    });
  });
});

test("given boards that take half for a majority, then the sentence says so", () => {
  const broken = record("cut-leader", 1_000_000, "takes-half-for-a-majority");
  const leader = broken.film.summary.boards.findIndex((spans) => spans.some(({ state }) => state === "leader"));
  const election = electionOf(broken.film, leader, 1) ?? expect.unreachable();
  expect(explain(broken, election).text).toMatch(
    /it has 2 of 5 votes, and leads in term 1\. That is not a majority\.$/,
  );
});

test("given a recorded run without messages, then the sentences claim nothing about them", () => {
  const recorded = new Film(film.bench);
  recorded.summary = film.summary;
  const textOf = (event: FilmEvent | null) =>
    explain({ film: recorded, run: branch.run }, event ?? expect.unreachable()).text;
  expect(textOf(electionOf(recorded, 3, 2))).toBe("pi-4 has 3 of 5 votes, and leads in term 2.");
  recorded.summary = { ...film.summary, story: film.summary.story.map(({ votes: _, ...line }) => line) };
  expect(textOf(electionOf(recorded, 3, 2))).toBe("pi-4 leads in term 2. The votes for it were not recorded.");
  expect(textOf(campaignOf(recorded, 2, 6_900_000))).toBe("pi-3 has no leader, so it asks for votes.");
});

/** A follower returns when the log no longer has the entries that it needs. */
const missedSnapshot = `
duration: 6s
workload: { clients: 8, operationsPerSecond: 80 }
raft: { snapshotAfterEntries: 50, trailingEntries: 10 }
faults:
  - { fault: isolate, target: a follower, at: 1s, for: 3s }
`;

test.each(["push", "pull"])(
  "with %s, every kind of message has a sentence that fits into the head of the page",
  (kind) => {
    const rejoined = recordText(missedSnapshot.replace("raft: {", `raft: { replication: ${kind},`), 5_000_000);
    const { messages } = rejoined.film;
    const texts = new Map<string, string>();
    for (let row = 0; row < messages.length; row += 1) {
      const message = messageAt(rejoined.film, row);
      const kind = `${message.kind} ${message.isReply} ${message.fate}`;
      if (!texts.has(kind)) texts.set(kind, explain(rejoined, sending(message)).text);
    }
    expect(texts.size).toBeGreaterThan(10);
    expect([...texts.keys()].join()).toContain("snapshot");
    for (const text of texts.values()) expect(text.length, text).toBeLessThan(110);
    expect([...texts.values()].join()).not.toMatch(kind === "pull" ? /heartbeat|append/ : /fetch/);
  },
);

describe("with pull", () => {
  const pulled = recordText(`${builtInExperiment("cut-leader")?.text}\nraft: { replication: pull }`, 14_000_000);
  const answers = [...pulled.film.operations].filter(({ outcome, fromUs }) => outcome === "ok" && fromUs > 1_000_000);
  const quiet = answers.filter(({ fromUs }) => fromUs < 4_900_000);
  const messages = Array.from({ length: pulled.film.messages.length }, (_, row) => messageAt(pulled.film, row));
  const textsOf = (test: (message: (typeof messages)[number]) => boolean) =>
    messages
      .filter(test)
      .slice(0, 40)
      .map((message) => explain(pulled, sending(message)).text);

  test("given any write, then it is the fetches of a majority, and the answers that brought them its entry", () => {
    const writes = quiet.filter(({ entry }) => entry !== null).map((write) => describeChain(answerOf(write), pulled));
    expect(writes.length).toBeGreaterThan(20);
    for (const { text } of writes)
      expect(text).toMatch(/ after pi-\d and pi-\d acknowledge the entry: with itself, 3 of 5 boards\.$/);
    expect(writes[0]?.before).toEqual({ request: 1, "fetch reply": 2, fetch: 4, commit: 1 });
  });

  test("given any read, then it is the fetches of a majority that returned a later round", () => {
    const reads = quiet.filter(({ entry }) => entry === null).map((read) => describeChain(answerOf(read), pulled));
    expect(reads.length).toBeGreaterThan(10);
    for (const { text } of reads) expect(text).toMatch(/pi-\d and pi-\d confirm that it still leads: 3 of 5 boards\.$/);
    expect(reads[0]?.before).toEqual({ request: 1, "fetch reply": 2, fetch: 4 });
  });

  test("given an idle follower, then its fetch is parked, and never longer than a heartbeat interval", () => {
    const texts = textsOf((message) => isFetch(message) && message.sentUs > 1_000_000);
    const waitsMs = texts.flatMap((text) => /parks the fetch for ([\d.]+) ms/.exec(text)?.slice(1).map(Number) ?? []);
    expect(waitsMs.length).toBeGreaterThan(10);
    expect(Math.max(...waitsMs)).toBeLessThan(51);
  });

  test("given a cut leader, then the story names fetches, and all logs agree after the heal", () => {
    const story = pulled.film.summary.story.map(({ text }) => text).join(" ");
    expect(story).toContain("gets no more answers to its fetches");
    expect(story).not.toMatch(/heartbeat|append/);
    const lastUs = answers.findLast(({ entry }) => entry !== null)?.fromUs ?? 0;
    const [first, ...others] = pulled.film.logs.map((_, board) => logAt(pulled.film, board, lastUs, 1_000));
    for (const log of others) expect(log).toEqual(first);
    expect(new Set(first?.terms)).toEqual(new Set([1, 2]));
  });
});

describe("a click on the timeline", () => {
  const size = { width: 840, height: 490 };
  const rows = layOut(film.bench, 48, size.height);
  const yOf = (name: string): number => rows.find((row) => row.name === name)?.y ?? 0;
  const theme = {
    paper: "",
    table: "",
    ink: "",
    "ink-2": "",
    "ink-3": "",
    rule: "",
    grid: "",
    cut: "",
    terms: [],
    onTerms: [],
  };
  const pick = (nowUs: number, spanUs: number, atUs: number, y: number) => {
    const view = { film, rows, disconnections: [], theme, nowUs, spanUs, ...size, fontSize: 16, isExplained: false };
    return pickEvent(view, { x: size.width - ((nowUs - atUs) / spanUs) * size.width, y }, 10);
  };

  test("given a leader's bar, then it chooses the election; given a question mark, the campaign", () => {
    const elected = electionOf(film, 3, 2) ?? expect.unreachable();
    expect(pick(7_000_000, 3_200_000, 6_500_000, yOf("pi-4"))).toEqual(elected);
    expect(pick(7_000_000, 3_200_000, elected.atUs, yOf("pi-4"))).toMatchObject({ kind: "timeout", board: 3 });
  });

  test("given an arrow between two boards, then it chooses that message", () => {
    const vote = findMessage(({ kind, isReply, term, to }) => kind === "vote" && !isReply && term === 2 && to === 4);
    const flightUs = vote.kind === "message" ? vote.message.endUs - vote.atUs : 0;
    // Between the last two rows.
    const y = yOf("pi-4") + (yOf("pi-5") - yOf("pi-4")) * 0.5;
    expect(pick(vote.atUs + 2_000, 4_000, vote.atUs + flightUs * 0.5, y)).toEqual(vote);
  });

  test("given the number of a commit on the leader's bar, then it chooses the commit", () => {
    const write = findOperation(({ entry, fromUs }) => entry !== null && fromUs > 3_000_000);
    const commit = explain(branch, write).chain.before.find(({ event }) => event.kind === "commit")?.event;
    expect(pick(write.atUs + 500, 4_000, commit?.atUs ?? 0, yOf("pi-3"))).toMatchObject(commit ?? expect.unreachable());
  });

  test("given an operation, then it chooses the operation; given nothing, then nothing", () => {
    const write = findOperation(({ entry, fromUs }) => entry !== null && fromUs > 3_000_000);
    const client = write.kind === "answer" ? write.operation.client : "";
    const clients = rows.at(-1) ?? expect.unreachable();
    expect(pick(4_000_000, 3_200_000, write.atUs, clientLines(film, clients).yOf(client))).toEqual(write);
    expect(pick(4_000_000, 3_200_000, 4_000_000, 0)).toBeNull();
  });
});

test("notes show what a client asked, and what it was answered", () => {
  const read = findOperation(({ entry, fromUs }) => entry === null && fromUs > 3_300_000);
  const notes = explain(branch, read).notes.map(({ text }) => text);
  expect(notes.sort()).toEqual(["25", "c3: read number0"]);
});
