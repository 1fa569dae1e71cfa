import { describe, expect, test } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { builtInBench } from "../../../base/built-in.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import { allParts } from "../../../experiment/parts.ts";
import { along, type Point } from "../../cluster-view/geometry.ts";
import { listingCanvas, overlapsIn, theme } from "../../diagram/canvas.fixture.ts";
import { Film } from "../../film/film.ts";
import { messageAt } from "../../film/film-message.ts";
import { Recorder } from "../../film/recorder.ts";
import { causesOf } from "../cause/causes.ts";
import { chainOf } from "../cause/chain.ts";
import { sending } from "../cause/film-event.ts";
import { sentenceOf } from "../cause/sentences.ts";
import { disconnectionsOf } from "./disconnections.ts";
import { type Drawing, disconnectionHalf, disconnectionY, placeView } from "./drawing.ts";
import { layOut } from "./layout.ts";
import { drawMessages } from "./messages.ts";
import { drawTimeline } from "./timeline.ts";

const paper = "raft: { paper: true }";
const [cutUs, healUs, endUs] = [2_000_000, 4_000_000, 5_000_000];

/** With this seed, pi-3 is the first leader, and pi-2 in the paper's Raft. */
function record(benchName: string, cable: string, raft: string): Film {
  const bench = parseBench(builtInBench(benchName)?.text ?? "", "bench.yaml");
  const experiment = parseExperiment(`duration: 10s\n${raft}`, "experiment.yaml");
  const recorder = new Recorder(experiment, bench, { seed: 6 }, allParts);
  recorder.to(cutUs);
  recorder.act({ name: "cut", target: cable });
  recorder.to(healUs);
  recorder.act({ name: "heal", target: cable });
  recorder.to(endUs);
  const film = new Film(bench);
  film.append(recorder.takePart());
  return film;
}

const laptop = { width: 940, height: 490, fontSize: 16 };
const phone = { width: 342, height: 220, fontSize: 14 };

/** A drawing whose canvas lists its lines and the boxes of its texts. */
function sketch(film: Film, nowUs: number, spanUs: number, screen = laptop) {
  const { canvas, lines, texts } = listingCanvas();
  const rows = layOut(film.bench, 34, screen.height);
  const boards = rows.flatMap(({ kind, name }) => (kind === "board" ? [name] : []));
  const disconnections = disconnectionsOf(film.bench, boards, film.summary.outages);
  const view = placeView({ film, rows, disconnections, theme, nowUs, spanUs, ...screen, isExplained: false });
  const drawing: Drawing = { ...view, canvas };
  return { drawing, lines, texts };
}

describe.each([
  ["an isolated leader", record("five-boards", "pi-3", "")],
  ["an isolated leader of the paper", record("five-boards", "pi-2", paper)],
  ["an isolated follower of the paper", record("five-boards", "pi-3", paper)],
  ["a split", record("two-switches", "trunk", "")],
  ["a split of the paper's Raft", record("two-switches", "trunk", paper)],
])("given %s", (_, film) => {
  const periods = [
    [endUs, 3_200_000],
    [cutUs + 400_000, 150_000],
    [healUs + 100_000, 150_000],
  ] as const;

  test.each([laptop, phone])("then no message touches an open disconnection, at $width px", (screen) => {
    for (const [nowUs, spanUs] of periods) {
      const { drawing, lines } = sketch(film, nowUs, spanUs, screen);
      drawMessages(drawing);
      const { disconnections, boards, x } = drawing;
      const touches = (point: Point): boolean =>
        point.x > x(cutUs + 5_000) &&
        point.x < x(healUs - 5_000) &&
        disconnections.some(
          ({ after }) => Math.abs(point.y - disconnectionY(boards, after)) < disconnectionHalf(boards) + 2,
        );
      const parts = Array.from({ length: 51 }, (_, step) => step / 50);
      expect(lines).not.toEqual([]);
      expect(lines.filter(({ from, to }) => parts.some((part) => touches(along(from, to, part))))).toEqual([]);
    }
  });

  test.each([laptop, phone])("then no two labels overlap, and none is clipped, at $width px", (screen) => {
    for (const [nowUs, spanUs] of periods) {
      const { drawing, texts } = sketch(film, nowUs, spanUs, screen);
      drawTimeline(drawing.canvas, drawing);
      const labels = texts.filter(({ right }) => right > 0);
      expect(overlapsIn(labels)).toEqual([]);
      expect(labels.filter(({ text, left }) => left < 0 && !text.startsWith("✓"))).toEqual([]);
    }
  });
});

test.each([
  ["has no leader", "", "ink"],
  ["keeps its leader", paper, "term 1"],
])("given a minority that %s, then its messages lack the new leader's colour", (_, raft, colour) => {
  const { drawing, lines } = sketch(record("two-switches", "trunk", raft), healUs - 5_000, 1_500_000);
  drawMessages(drawing);
  const above = lines.filter(({ from }) => from.x > 0 && from.y < disconnectionY(drawing.boards, 1));
  expect(new Set(above.map((line) => line.colour))).toEqual(new Set([colour]));
});

describe("given a follower of the paper's Raft that is cut off", () => {
  const film = record("five-boards", "pi-3", paper);
  const messages = Array.from({ length: film.messages.length }, (_, row) => messageAt(film, row));
  const requests = messages.filter(({ kind, from, fate }) => kind === "vote" && from === 2 && fate === "lost");

  test("then each term that it begins has a question mark", () => {
    const { drawing, texts } = sketch(film, healUs, healUs - cutUs);
    drawTimeline(drawing.canvas, drawing);
    const terms = film
      .spansOf("pi-3")
      .filter(({ state, fromUs }) => state === "candidate" && fromUs > cutUs && fromUs < healUs);
    expect(terms.length).toBeGreaterThan(2);
    expect(texts.filter(({ text }) => text === "?")).toHaveLength(terms.length);
  });

  test("then the cause of a request for a vote is the timeout of its own term", () => {
    const request = requests.find(({ term }) => term === 4) ?? expect.unreachable();
    const [cause = expect.unreachable()] = causesOf(film, sending(request));
    expect(sentenceOf(film, chainOf(film, cause.event))).toMatch(
      /^pi-3 has received nothing from pi-\d for .*, so it asks for votes in term 4\. No board answers\.$/,
    );
  });
});
