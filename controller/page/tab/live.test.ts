import { afterEach, expect, test, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { Film } from "../film/film.ts";
import type { LivePart } from "../film/opened.ts";
import { toPlainJson } from "../json.ts";
import { Engine } from "./engine.ts";
import { followBench } from "./follow-bench.ts";
import { LiveBench } from "./live.ts";
import { Player } from "./player.ts";

const bench = parseBench("boards: 3", "bench.yaml");
const experiment = parseExperiment("duration: 10s", "free.yaml");
const opened = { bench, experiment, feedId: "f", pulledByHand: [], refusal: null, refusals: [] };
const part: LivePart = {
  part: new Film(bench).since(0, 1),
  hasMore: false,
  fromUs: 0,
  request: null,
  notice: null,
  ended: null,
};

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** A connection that is lost in the middle of an answer. */
function brokenAnswer(): Response {
  return new Response(new ReadableStream({ start: (stream) => stream.error(new Error("lost")) }));
}

test("given a connection that is lost in the middle of an answer, then the page says so, and continues when it is back", async () => {
  vi.useFakeTimers();
  let isLost = false;
  const answer = (path: string) => (isLost ? brokenAnswer() : new Response(path === "acts" ? "5" : toPlainJson(part)));
  vi.stubGlobal("fetch", (path: string) => Promise.resolve(answer(path)));
  const onFilm = vi.fn();
  const live = new LiveBench(opened, [], onFilm);
  await vi.advanceTimersByTimeAsync(100);
  expect(onFilm).toHaveBeenCalledTimes(1);

  isLost = true;
  const lost = live.act("cut", "pi-1");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await lost).toBeNull();
  expect(live.notice.value).toMatch(/does not answer/);

  isLost = false;
  await vi.advanceTimersByTimeAsync(2_000);
  expect(onFilm.mock.calls.length).toBeGreaterThan(1);
  expect(live.notice.value).toBeNull();
  expect(await live.act("cut", "pi-1")).toBe(5);
});

test("given a moment that the server forgets while the page shows it, then the page shows the earliest one that is left", async () => {
  vi.useFakeTimers();
  const filmOf = (fromUs: number, endUs: number) => {
    const whole = part.part;
    return toPlainJson({ ...part, fromUs, part: { ...whole, summary: { ...whole.summary, endUs } } });
  };
  const films = [filmOf(0, 60_000_000), filmOf(50_000_000, 61_000_000)];
  vi.stubGlobal("fetch", () => Promise.resolve(new Response(films.length > 1 ? films.shift() : films[0])));
  const worker = { addEventListener: () => undefined } as unknown as Worker;
  const player = new Player(new Engine(() => worker, expect.unreachable, expect.unreachable));
  followBench(player, opened);
  await vi.advanceTimersByTimeAsync(50);
  player.seek(20_000_000);
  expect(player.nowUs.value).toBe(20_000_000);
  await vi.advanceTimersByTimeAsync(500);
  expect(player.nowUs.value).toBe(50_000_000);
});

test("given an experiment that runs on the bench, then the page can neither cut nor heal nor write", () => {
  vi.stubGlobal("fetch", () => new Promise(() => undefined));
  const live = new LiveBench({ ...opened, refusal: "An experiment runs." }, [], expect.unreachable);
  for (const name of ["cut", "heal", "write"] as const) expect(live.refusalOf(name, "x")).toBe("An experiment runs.");
});
