import { expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { allParts } from "../../experiment/parts.ts";
import { Session } from "../../experiment/session.ts";
import { readyBench, readyExperiment } from "../../ready.ts";
import { logAt } from "../tab/logs.ts";
import { Film } from "./film.ts";
import { Recorder } from "./recorder.ts";

const bench = parseBench(readyBench("five-boards")?.text ?? "", "five-boards.yaml");

function record(name: string, stopsUs: readonly number[]): { readonly film: Film; readonly recorder: Recorder } {
  const experiment = parseExperiment(readyExperiment(name)?.text ?? "", `${name}.yaml`);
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
  expect(parts.logs.map((log) => log.length)).toEqual(whole.logs.map((log) => log.length));
});

test("given clients with a lock, then their film in several parts is the same, and observing them does not change the run", () => {
  const whole = record("lock-holder-cut", [5_000_000]);
  const parts = record("lock-holder-cut", [2_000_000, 3_400_000, 5_000_000]).film;
  expect(parts.serviceEvents).toEqual(whole.film.serviceEvents);
  expect(new Set(parts.serviceEvents["coordination"]?.map(({ kind }) => kind))).toEqual(
    new Set(["tree", "session", "lock"]),
  );
  const experiment = parseExperiment(readyExperiment("lock-holder-cut")?.text ?? "", "lock-holder-cut.yaml");
  const unobserved = new Session(experiment, bench, { seed: 6 }, allParts);
  unobserved.to(5_000_000);
  expect(whole.recorder.session.fingerprint).toBe(unobserved.fingerprint);
});

test.each(["cut-leader", "double-fault-election", "long-partition-snapshot"])(
  "given %s, then the film shows the log that each board has",
  (name) => {
    const stopsUs = [3_000_000, 5_200_000, 6_000_000, 10_700_000, 14_000_000];
    const { film, recorder } = record(name, []);
    for (const atUs of stopsUs) {
      recorder.session.to(atUs);
      film.append(recorder.takePart());
      for (const [place, { replica }] of recorder.session.world.boards.entries()) {
        const raft = replica?.raft;
        if (raft == null) continue;
        const log = logAt(film, place, atUs, 20);
        const terms = log.terms.map((_, at) => raft.termAt(log.last - log.terms.length + 1 + at));
        expect(log.last, `${bench.boards[place]?.name} at ${atUs}`).toBe(raft.lastIndex);
        expect(log.terms.map((term, at) => (terms[at] === null ? null : term))).toEqual(terms);
      }
    }
  },
);
