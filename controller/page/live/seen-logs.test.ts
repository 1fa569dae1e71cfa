import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { encodeCommand } from "../../../device/machine/log-command.ts";
import type { Entry } from "../../../device/raft/types.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import { Film } from "../film/film.ts";
import { LogRecorder } from "../film/log-recorder.ts";
import { Texts } from "../film/texts.ts";
import { boardLogAt } from "../tab/log-view/state.ts";
import { SeenLogs } from "./seen-logs.ts";

const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");
const [a, b, c] = ["pi-1", "pi-2", "pi-3"];

function watch() {
  const [film, texts] = [new Film(bench), new Texts()];
  const recorders = bench.boards.map(() => new LogRecorder(texts));
  const logs = new SeenLogs({ placeOf: (name) => film.placeOf(name), logOf: (name) => recorders[film.placeOf(name)] });
  film.summary = { ...film.summary, boards: recorders.map(() => [running]) };
  const logOf = (board: string) => {
    film.append({ ...film.since(1_000, 1), ...LogRecorder.take(recorders, texts), summary: film.summary });
    return boardLogAt(film, board, 100);
  };
  const replicate = (from: string, to: string, term: number, prevTerm: number, entries: Entry[], commit: number) => {
    const prevIndex = (entries[0]?.index ?? 1) - 1;
    logs.add({ type: "append", from, to, term, prevIndex, prevTerm, entries, commit }, 1);
    logs.add({ type: "appendAccepted", from: to, to: from, term, matchIndex: prevIndex + entries.length }, 1);
  };
  return { logs, logOf, replicate };
}

const running = { fromUs: 0, toUs: null, state: "follower", term: 1, isCutOff: false } as const;

function command(index: number, term: number, op: string, key: string, session = 8): Entry {
  const numbers = { session, request: index, firstPending: 1, timeMs: 0 };
  const data = encodeCommand({
    kind: "command",
    client: "c",
    machine: "kv",
    command: { op, key, value: 1 },
    ...numbers,
  });
  return { kind: "command", index, term, data };
}

test("given pull, then a follower's log grows with its fetches, but not with one that may diverge or still flushes", () => {
  const { logs, logOf } = watch();
  const ends = () => [a, b].map(logOf).map(({ last, committed }) => `${last}, committed ${committed}`);
  const header = { term: 2, commit: 0, round: 1 };
  const wanted = { isFlushing: false, snapshotIndex: 0, heldParts: 0 };
  const fetch = { type: "fetch", from: b, to: a, ...header, prevIndex: 2, prevTerm: 2, ...wanted } as const;
  const answer = { type: "fetchReply", from: a, to: b, ...header, prevIndex: 1, prevTerm: 1, match: 1 } as const;
  logs.add({ ...fetch, prevIndex: 5, prevTerm: 1 }, 0);
  logs.add({ ...answer, entries: [{ kind: "empty", index: 2, term: 2 }] }, 1);
  logs.add({ ...fetch, isFlushing: true }, 2);
  expect(ends()).toEqual(["2, committed 0", "1, committed 0"]);
  logs.add(fetch, 3);
  expect(ends()[1]).toBe("2, committed 0");
  logs.add({ ...answer, prevIndex: 2, prevTerm: 2, entries: [], commit: 2, match: 2 }, 4);
  expect(ends()).toEqual(["2, committed 2", "2, committed 2"]);
});

test("given two leaders, then each follower has its leader's entries, until it acknowledges others", () => {
  const { logOf, replicate } = watch();
  replicate(a, b, 1, 1, [command(3, 1, "write", "x"), command(4, 1, "write", "y")], 2);
  replicate(c, "pi-4", 2, 1, [command(3, 2, "write", "z")], 2);
  expect(logOf(b).entries.map(({ term, command }) => `${term} ${command}`)).toEqual([
    "0 null",
    "1 null",
    "1 x = 1",
    "1 y = 1",
  ]);
  replicate(c, b, 2, 1, [command(3, 2, "write", "z")], 2);
  expect(logOf(b).entries.at(-1)).toMatchObject({ index: 3, term: 2, command: "z = 1" });
  expect(logOf(b).overwritten.map((entry) => entry.command)).toEqual(["x = 1", "y = 1"]);
});

test("given a bench with an unknown past, then only the values that follow from the seen entries are shown", () => {
  const { logOf, replicate } = watch();
  const data = encodeCommand({ kind: "register", client: "c", timeMs: 0 });
  const commands = [command(9, 1, "write", "x"), command(10, 1, "add", "x"), command(11, 1, "add", "older")];
  const ofOlderSession = command(12, 1, "write", "y", 2);
  replicate(a, b, 1, 1, [{ kind: "command", index: 8, term: 1, data }, ...commands, ofOlderSession], 12);
  expect([...logOf(a).values]).toEqual([["x", "2"]]);
  expect([...logOf(b).values]).toEqual([]);
});

test("given large entries, then they are not retained once they are committed", () => {
  setFlagsFromString("--expose-gc");
  const heapBytes = (): number => {
    runInNewContext("gc")();
    return process.memoryUsage().heapUsed;
  };
  const { logOf, replicate } = watch();
  const before = heapBytes();
  for (let index = 1; index <= 300; index += 1)
    replicate(
      a,
      b,
      1,
      1,
      [{ kind: "command", index, term: 1, data: Buffer.alloc(100_000, "x").toString() }],
      index - 1,
    );
  expect(heapBytes() - before).toBeLessThan(10_000_000);
  expect(logOf(b).last).toBe(300);
});
