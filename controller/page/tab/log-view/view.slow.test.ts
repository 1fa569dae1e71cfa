import { expect, test } from "vitest";
import type { Json } from "../../../../device/json.ts";
import { encodeCommand } from "../../../../device/machine/log-command.ts";
import type { Act } from "../../../experiment/acts.ts";
import { withReplication } from "../../../experiment/replication.ts";
import { entryWords } from "../../film/entry-words.ts";
import { Film } from "../../film/film.ts";
import { sandboxBenches } from "../../sandbox-benches.ts";
import { readFreeExperiment } from "../../site.ts";
import { InteractiveRun } from "../../worker/interactive-run.ts";
import { wholeParts } from "../../worker/whole-parts.ts";
import { chooseColumns } from "./columns.ts";
import { boardLogAt, logsAt, overwrittenForUs } from "./state.ts";

const bench = sandboxBenches()[4] ?? expect.unreachable();
const free = readFreeExperiment();

/** Films a run into `film`, from `sinceUs` on, as the page does for a branch. */
function record(acts: readonly Act[], { film = new Film(bench), sinceUs = 0, experiment = free } = {}): Film {
  const simulation = new InteractiveRun({ bench, experiment, seed: 6, mutant: null, acts }, sinceUs, wholeParts);
  simulation.to(11_000_000);
  film.cut(sinceUs);
  film.append(simulation.recorder.takePart());
  return film;
}

const quiet = record([]);
const { progress } = logsAt(quiet, 3_000_000).find((log) => log.progress !== null) ?? {};
const leader = progress?.leader ?? "";
const follower = leader === "pi-1" ? "pi-2" : "pi-1";
const split: readonly Act[] = [
  { atUs: 3_000_000, name: "writeAt", target: `${leader}.x=0` },
  { atUs: 4_000_000, name: "split", target: `${leader}.${follower}` },
  { atUs: 4_010_000, name: "writeAt", target: `${leader}.x=1` },
  { atUs: 5_000_000, name: "healAll", target: "" },
];

test("given a minority that accepts a write, then its entry is not committed or applied, and is overwritten after the heal", () => {
  const film = record(split);
  for (const board of [leader, follower]) {
    const { entries, values, overwritten } = boardLogAt(film, board, 4_900_000);
    expect(entries.find(({ command }) => command === "x = 1")).toMatchObject({ term: 1, state: "uncommitted" });
    expect([values.get("x"), overwritten]).toEqual(["0", []]);
    expect(boardLogAt(film, board, 5_900_000).overwritten).toContainEqual(
      expect.objectContaining({ command: "x = 1" }),
    );
    expect(boardLogAt(film, board, 5_900_000 + overwrittenForUs).overwritten).toEqual([]);
  }
});

test("given a branch that continues a film, then it shows the same as a run from the start", () => {
  const [branch, whole] = [record(split, { film: record([]), sinceUs: 3_000_000 }), record(split)];
  for (const atUs of [2_000_000, 3_100_000, 4_900_000, 9_000_000])
    expect(logsAt(branch, atUs)).toEqual(logsAt(whole, atUs));
});

test("given a film that forgets its start, then it and a new copy of it show the same logs and values as before", () => {
  const [film, copy] = [
    record([], { experiment: { ...free, workload: { ...free.workload, operationsPerSecond: 300 } } }),
    new Film(bench),
  ];
  const before = logsAt(film, 10_000_000, 20);
  film.forgetBefore(10_000_000, []);
  copy.append(film.since(0, Number.POSITIVE_INFINITY));
  expect(film.texts.at(1)).toBeNull();
  expect([logsAt(film, 10_000_000, 20), logsAt(copy, 10_000_000, 20)]).toEqual([before, before]);
});

test("given pull, then the leader has a match index for each follower, and no next index", () => {
  const logs = logsAt(record([], { experiment: withReplication(free, "pull") }), 3_000_000);
  const known = logs.flatMap((log) => (log.progress === null ? [] : [[log.progress.match > 0, log.progress.next]]));
  expect(known).toEqual(Array(4).fill([true, null]));
});

test("given long logs, then the columns show the marked entry, where a log differs, and the end", () => {
  const log = (last: number, committed = last) => ({ last, committed, overwritten: [] });
  expect(chooseColumns([log(2)], [], 6.5)).toEqual([{ from: 1, to: 6 }]);
  expect(chooseColumns([log(90), log(89)], [], 6)).toEqual([{ from: 86, to: 91 }]);
  expect(chooseColumns([log(90), log(41, 40)], [7, 500], 8)).toEqual([
    { from: 7, to: 7 },
    { from: 40, to: 42 },
    { from: 89, to: 91 },
  ]);
});

test.each<[string, Json, string]>([
  ["kv", { op: "cas", key: "x", value: [1, 2] }, "x = 2 if 1"],
  ["kv", { op: "delete", key: "x" }, "delete x"],
  ["kv", { op: "write", key: "x", value: `${"a".repeat(5_000)}z` }, "x = aaaaaaaa…aaaaaaaaaaaaaaz"],
  ["tree", { steps: [{ op: "create", path: "/lock" }, { op: "close" }] }, "create /lock and 1 more"],
  ["tree", { steps: [{ op: "open", password: "secret" }] }, "open session"],
  ["cache", { changes: [["set", 0, "k", "v", null, 1]] }, "k = v"],
  ["topics", { op: "create", name: "orders" }, "create orders"],
])("given a command for %s, then its entry has a few words: %#", (machine, command, words) => {
  const numbers = { session: 1, request: 1, firstPending: 1, timeMs: 0 };
  const data = encodeCommand({ kind: "command", client: "c", machine, command, ...numbers });
  expect(entryWords({ kind: "command", index: 2, term: 1, data })).toBe(words);
});
