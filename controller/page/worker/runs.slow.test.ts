import { expect, inject, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import type { Act } from "../../experiment/acts.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import type { Columns, ColumnTypes } from "../film/columns.ts";
import { Film, logColumns, messageColumns } from "../film/film.ts";
import type { FromWorker, RunDescription, ToWorker } from "./protocol.ts";
import { Runs } from "./runs.ts";
import { wholeParts } from "./whole-parts.ts";

const run: RunDescription = {
  bench: parseBench(builtInBench("three-boards")?.text ?? "", "three-boards.yaml"),
  experiment: parseExperiment("duration: 10s\nworkload: { clients: 2, operationsPerSecond: 8 }", "free.yaml"),
  seed: 6,
  mutant: null,
  acts: [],
};

/** A worker in this thread. `ask` sends it a message, and returns its last part when it has nothing more to do. */
function startWorker() {
  const waiting: (() => void)[] = [];
  const parts: Extract<FromWorker, { readonly type: "part" }>[] = [];
  const runs = new Runs(
    (message) => message.type === "part" && parts.push(message),
    (callback) => waiting.push(callback),
    wholeParts,
  );
  return (message: ToWorker) => {
    runs.receive(message);
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) next();
    return parts.at(-1) ?? expect.unreachable();
  };
}

/** The whole film of a run, simulated from its start. */
function filmOf(acts: readonly Act[], untilUs: number) {
  const { part, fingerprint } = startWorker()({ type: "run", id: 1, run: { ...run, acts }, sinceUs: 0, untilUs });
  const film = new Film(run.bench);
  film.append(part);
  return { film, fingerprint };
}

/** A film as plain data. */
function contentOf({ summary, messages, logs, operations }: Film) {
  const rowsOf = <Types extends ColumnTypes>(rows: Columns<Types>, types: Types) =>
    Object.keys(types).map((name) => Array.from(rows.column(name)).slice(0, rows.length));
  return {
    summary,
    messages: rowsOf(messages, messageColumns),
    logs: logs.map((log) => rowsOf(log, logColumns)),
    // The texts of operations in the same part are shortened together.
    operations: [...operations].map(({ text: _, ...operation }) => operation),
    clients: operations.clients,
    answers: operations.answersAt(summary.endUs),
  };
}

test("given acts late in a long run, then each branch continues the film, as if simulated from the start", () => {
  const ask = startWorker();
  const film = new Film(run.bench);
  film.append(ask({ type: "run", id: 1, run, sinceUs: 0, untilUs: 50_000_000 }).part);
  const acts: Act[] = [];
  // The second act comes soon after the first, and the last one before both.
  const momentsUs = [45_000_000, 46_500_000, 15_000_000].slice(0, inject("isThorough") ? 3 : 1);
  for (const [at, atUs] of momentsUs.entries()) {
    acts.splice(0, acts.length, ...acts.filter((act) => act.atUs <= atUs), {
      atUs,
      name: "cut",
      target: `pi-${at + 1}`,
    });
    const branch = { run: { ...run, acts: [...acts] }, sinceUs: atUs, untilUs: atUs + 5_000_000 };
    const { part, fingerprint } = ask({ type: "run", id: at + 2, ...branch });
    expect(part.messages.endUs[0], "the film before is not sent again").toBeGreaterThanOrEqual(atUs);
    film.cut(atUs);
    film.append(part);
    const expected = filmOf(acts, branch.untilUs);
    expect(fingerprint).toBe(expected.fingerprint);
    expect(contentOf(film)).toEqual(contentOf(expected.film));
  }
});

test.runIf(inject("isThorough"))(
  "given a run that played fast, when the user acts, then little is simulated again",
  () => {
    const waiting: (() => void)[] = [];
    let parts = 0;
    const runs = new Runs(
      ({ type }) => {
        if (type === "part") parts += 1;
      },
      (callback) => waiting.push(callback),
      wholeParts,
    );
    /** Sends a message, and returns how often the worker continued until it had the next part. */
    const stepsUntilPart = (message: ToWorker): number => {
      const before = parts;
      let steps = 0;
      runs.receive(message);
      for (; parts === before; steps += 1) (waiting.shift() ?? expect.unreachable())();
      return steps;
    };
    stepsUntilPart({ type: "run", id: 1, run, sinceUs: 0, untilUs: 10_000_000 });
    stepsUntilPart({ type: "extend", id: 1, untilUs: 220_000_000 });
    // When a run plays fast, the worker is two minutes ahead of what the user sees.
    const acts: readonly Act[] = [{ atUs: 100_000_000, name: "cut", target: "pi-1" }];
    const branch = { run: { ...run, acts }, sinceUs: 100_000_000, untilUs: 101_000_000 };
    expect(stepsUntilPart({ type: "run", id: 2, ...branch })).toBeLessThan(4);
  },
);

test("given a run that is forgotten at once, then it is not simulated", () => {
  const replies: FromWorker[] = [];
  const waiting: (() => void)[] = [];
  const runs = new Runs(
    (message) => replies.push(message),
    (callback) => waiting.push(callback),
    wholeParts,
  );
  runs.receive({ type: "run", id: 1, run, sinceUs: 0, untilUs: 1_000_000 });
  runs.receive({ type: "forget", id: 1 });
  for (const callback of waiting) callback();
  expect(replies).toEqual([]);
});
