import { expect, test } from "vitest";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import { parseBench } from "../../../hardware/bench.ts";
import type { BenchWatcher, ExperimentBench } from "../../base/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { services } from "../../experiment/services/services.ts";
import { Film } from "../film/film.ts";
import { hasAllMessages, messageAt } from "../film/film-message.ts";
import { type FilmLimits, LiveRecorder } from "./live-recorder.ts";
import { journalOf } from "./watched-run.ts";

const fiveBoards = parseBench("boards: 5", "bench.yaml");
const experiment = parseExperiment("duration: 10s", "free.yaml");
/** The length of each film with a limit. */
const limitUs = 20_000_000;
const cut = { kind: "cut", target: { kind: "named", names: ["pi-2"] } } as const;

const unlimited = { us: 60 * limitUs, messages: 100_000, rows: 100_000, sentences: 1_000 };

/** A recorder whose bench and clock are controlled by the test. */
function createRecorder(limits: FilmLimits = unlimited) {
  const clock = { us: 0 };
  let watcher: Partial<BenchWatcher> = {};
  const bench = {
    kind: "local",
    bench: fiveBoards,
    deaths: [],
    pulledByHand: [],
    observeCable: () => "whole",
    watch: (given: Partial<BenchWatcher>) => {
      watcher = given;
    },
  } as unknown as ExperimentBench;
  const time = { nowUs: () => clock.us, wallUs: () => clock.us, sleep: () => Promise.resolve() };
  const recorder = new LiveRecorder(experiment, bench, time, limits);
  return { recorder, clock, receive: (message: PeerMessage) => watcher.message?.(message) };
}

/** The messages of one heartbeat round, as every 50 ms. */
function heartbeats(round: number): readonly PeerMessage[] {
  return fiveBoards.boards.slice(1).flatMap(({ name }): readonly PeerMessage[] => [
    { type: "heartbeat", from: "pi-1", to: name, term: 1, commit: round, match: round, round },
    { type: "heartbeatReply", from: name, to: "pi-1", term: 1, round },
  ]);
}

/** Extends a page's film as the page does. */
function follow(page: Film, { film }: LiveRecorder): Film {
  const copy = page.summary.endUs < film.fromUs ? new Film(fiveBoards) : page;
  while (copy.summary.endUs < film.summary.endUs) copy.append(film.since(copy.summary.endUs, 50_000));
  copy.forgetBefore(film.fromUs, services);
  return copy;
}

test.each([
  ["time", { us: limitUs }],
  ["messages", { messages: 2_000 }],
  ["rows", { rows: 300 }],
  ["sentences", { sentences: 7 }],
])(
  "given a bench that runs longer than the film can be, by its %s, then the film has the latest, and each page has the same",
  (_, limit) => {
    const limits = { ...unlimited, ...limit };
    const { recorder, clock, receive } = createRecorder(limits);
    let page = new Film(fiveBoards);
    let asleep = new Film(fiveBoards);
    let histories = 1;
    let sum = 0;
    for (let round = 1; clock.us < 3 * limitUs; round += 1) {
      clock.us += 50_000;
      for (const message of heartbeats(round)) receive(message);
      if (round % 5 === 0) {
        sum += 1;
        const operation = { process: "c1", op: "add", key: `number.${histories}`, value: 1 } as const;
        recorder.addOperation({ ...operation, type: "invoke" });
        clock.us += 1_000;
        recorder.addOperation({ ...operation, type: "ok", result: sum });
      }
      if (round % 10 === 0) {
        const node = round % 20 === 0 ? null : { data: "", owner: null };
        recorder.addEvent({ kind: "tree", index: round, path: "/changing", node });
      }
      if (round === 1) recorder.addEvent({ kind: "tree", index: round, path: "/old", node: { data: "", owner: null } });
      if (round % 100 === 0) {
        const step = round % 200 === 0 ? "end" : "begin";
        recorder.addEvent({ kind: "step", step, fault: cut, targets: ["pi-2"], isWhole: step === "end" });
      }
      if (round % 400 === 0) {
        recorder.beginHistory();
        histories += 1;
        sum = 0;
      }
      if (round % 40 !== 0) continue;
      recorder.update();
      page = follow(page, recorder);
      if (clock.us < limitUs / 4) asleep = follow(asleep, recorder);
    }
    const { film } = recorder;
    expect(film.summary.contradiction).toBeNull();
    expect(film.fromUs).toBeGreaterThan(limitUs);
    expect(film.summary.endUs - film.fromUs).toBeLessThanOrEqual(limits.us);
    expect(film.messages.length).toBeLessThanOrEqual(limits.messages);
    for (const log of film.logs) expect(log.length - log.countBefore(film.fromUs)).toBeLessThanOrEqual(limits.rows);
    expect(film.summary.story.length).toBeLessThanOrEqual(limits.sentences + 1);
    // Of the forgotten past, only the nodes are known that existed at its end.
    const past = (film.serviceEvents["coordination"] ?? []).filter(({ atUs }) => atUs < film.fromUs);
    expect(past[0]).toMatchObject({ path: "/old" });
    expect(past.length).toBeLessThanOrEqual(2);
    for (const copy of [page, follow(asleep, recorder), follow(new Film(fiveBoards), recorder)]) {
      expect(copy.summary).toEqual(film.summary);
      expect(copy.messages.length).toBe(film.messages.length);
      expect(copy.logs.map((log) => log.length)).toEqual(film.logs.map((log) => log.length));
      expect([...copy.operations]).toEqual([...film.operations]);
      expect(copy.serviceEvents).toEqual(film.serviceEvents);
    }
  },
);

test("given a cable that an experiment cuts and heals, then the page shows it like one that a click has cut", () => {
  const { recorder, clock } = createRecorder();
  const journal = journalOf(recorder);
  clock.us = 1_000_000;
  const action = { kind: "cut", cable: "pi-2", direction: "both" } as const;
  journal.addEvent({ atUs: clock.us, kind: "done", action, refusal: null });
  expect(recorder.cables.now("pi-2")).toMatchObject({ requested: "cut", observed: "cut" });
  journal.addEvent({ atUs: clock.us, kind: "done", action: { kind: "heal", cable: "pi-2" }, refusal: null });
  expect(recorder.cables.now("pi-2")).toMatchObject({ requested: "whole", observed: "whole" });
});

const cutPi2 = { kind: "cut", cable: "pi-2", direction: "both" } as const;
const bothWays = ["pi-1>pi-2", "pi-2>pi-1"];

test.each<[string, (recorder: LiveRecorder) => void, readonly string[]]>([
  ["a cut", (recorder) => recorder.addAction(cutPi2), bothWays],
  [
    "a cable that is pulled unasked",
    (recorder) => recorder.addEvent({ kind: "link", cable: "pi-2", up: false }),
    bothWays,
  ],
  [
    "a cut of what pi-2 sends",
    (recorder) => recorder.addAction({ ...cutPi2, direction: "fromFirstEnd" }),
    ["pi-2>pi-1"],
  ],
  [
    "a cut of what pi-2 receives",
    (recorder) => recorder.addAction({ ...cutPi2, direction: "fromSecondEnd" }),
    ["pi-1>pi-2"],
  ],
  [
    "a split at the broker",
    (recorder) => recorder.addAction({ kind: "withhold", from: "pi-1", to: "pi-3" }),
    ["pi-1>pi-3"],
  ],
  [
    "a cut that was healed",
    (recorder) => {
      recorder.addAction(cutPi2);
      recorder.addAction({ kind: "heal", cable: "pi-2" });
    },
    [],
  ],
])("given %s, then of the messages seen at the broker, exactly those across it are lost", (_, act, expected) => {
  const { recorder, clock, receive } = createRecorder();
  act(recorder);
  for (const message of heartbeats(1)) receive(message);
  clock.us = 1_000_000;
  recorder.update();
  const { film } = recorder;
  const lost = heartbeats(1).filter((_message, row) => messageAt(film, row).fate === "lost");
  expect(lost.map(({ from, to }) => `${from}>${to}`)).toEqual(expected);
  expect(hasAllMessages(film)).toBe(false);
});
