import { expect, test } from "vitest";
import { isObject } from "../../../device/json.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench, builtInExperiment } from "../../base/built-in.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { allParts } from "../../experiment/parts.ts";
import { Session } from "../../experiment/session.ts";
import { boardLogAt, logsAt } from "../tab/log-view/state.ts";
import { entryWords, shortText } from "./entry-words.ts";
import { Film } from "./film.ts";
import { Recorder } from "./recorder.ts";

const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");

function record(name: string, stopsUs: readonly number[]): { readonly film: Film; readonly recorder: Recorder } {
  const experiment = parseExperiment(builtInExperiment(name)?.text ?? "", `${name}.yaml`);
  const recorder = new Recorder(experiment, bench, { seed: 6 }, allParts);
  const film = new Film(bench);
  for (const atUs of stopsUs) {
    recorder.session.to(atUs);
    film.append(recorder.takePart());
  }
  return { film, recorder };
}

test("given a film in several parts, then it is the same as in one", () => {
  const whole = record("cut-leader", [12_000_000]).film;
  const parts = record("cut-leader", [1_000_001, 5_100_000, 5_350_000, 12_000_000]).film;
  expect(parts.summary).toEqual(whole.summary);
  expect(parts.operations).toEqual(whole.operations);
  expect(parts.messages.length).toBe(whole.messages.length);
  for (const atUs of [900_000, 5_200_000, 11_000_000]) expect(logsAt(parts, atUs)).toEqual(logsAt(whole, atUs));
});

test("given clients with a lock, then their film in several parts is the same, and observing them does not change the run", () => {
  const whole = record("lock-holder-cut", [5_000_000]);
  const parts = record("lock-holder-cut", [2_000_000, 3_400_000, 5_000_000]).film;
  expect(parts.serviceEvents).toEqual(whole.film.serviceEvents);
  expect(new Set(parts.serviceEvents["coordination"]?.map(({ kind }) => kind))).toEqual(
    new Set(["tree", "session", "lock"]),
  );
  const experiment = parseExperiment(builtInExperiment("lock-holder-cut")?.text ?? "", "lock-holder-cut.yaml");
  const unobserved = new Session(experiment, bench, { seed: 6 }, allParts);
  unobserved.to(5_000_000);
  expect(whole.recorder.session.fingerprint).toBe(unobserved.fingerprint);
});

test.each(["cut-leader", "double-fault-election", "long-partition-snapshot"])(
  "given %s, then the whole film shows what each board had at earlier moments",
  (name) => {
    const { film, recorder } = record(name, []);
    const { session } = recorder;
    const moments = Array.from({ length: 40 }, (_, step) => {
      const atUs = (step + 1) * 350_003;
      session.to(atUs);
      return { atUs, boards: session.world.boards.map(({ name: board }) => stateOf(session, board)) };
    });
    film.append(recorder.takePart());
    for (const { atUs, boards } of moments) {
      for (const { board, entries, followers, ...state } of boards.filter((each) => each !== null)) {
        const log = boardLogAt(film, board, atUs, 20);
        const { last, committed, snapshot } = log;
        expect({ last, committed, snapshot, values: log.values }, `${board} at ${atUs}`).toEqual(state);
        expect(log.entries.filter((entry) => entry.state !== "compacted")).toMatchObject(entries);
        for (const { member, ...known } of followers) {
          const { progress } = boardLogAt(film, member, atUs);
          if (boards.filter((each) => each?.followers.length).length === 1) expect(progress).toEqual(known);
        }
      }
    }
  },
);

function stateOf({ world }: Session, board: string) {
  const { raft, machines } = world.board(board).replica ?? {};
  if (raft == null || machines == null) return null;
  const indexes = Array.from({ length: 20 }, (_, at) => raft.lastIndex - 19 + at);
  const entries = indexes.flatMap((index) => (index > raft.snapshotIndex && raft.entryAt(index)) || []);
  const items = [...(machines.machines.get("kv")?.snapshot() ?? [])].filter(isObject);
  return {
    board,
    last: raft.lastIndex,
    committed: raft.commitIndex,
    snapshot: raft.snapshotIndex,
    entries: entries.map((entry) => ({ index: entry.index, term: entry.term, command: entryWords(entry) })),
    values: new Map(items.map(({ key, value }) => [key, shortText(value)])),
    followers: raft.followers().map(({ member, matchIndex }) => {
      return { member, leader: board, match: matchIndex, next: raft.nextIndexOf(member) };
    }),
  };
}
