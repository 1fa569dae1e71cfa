import { expect, inject, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { messageAt } from "../film/film-message.ts";
import type { FromWorker, RunDescription, ToWorker } from "../worker/protocol.ts";
import { Runs } from "../worker/runs.ts";
import { SeedWork } from "../worker/seed-work.ts";
import { wholeParts } from "../worker/whole-parts.ts";
import { partedUs } from "./branch.ts";
import { explain } from "./cause/explanation.ts";
import { sending } from "./cause/film-event.ts";
import { Engine } from "./engine.ts";
import { pressKey } from "./frame/keys.ts";
import { Player } from "./player.ts";
import { withElectionTimeout } from "./tools/election-timeout.ts";
import { findMessages } from "./tools/find.ts";

/** The worker's program, in this thread. `deliver` lets its messages arrive. */
function startPlayer() {
  const waiting: (() => void)[] = [];
  const later = (callback: () => void) => waiting.push(callback);
  const startWorker = (): Worker => {
    const listeners: ((event: { readonly data: FromWorker }) => void)[] = [];
    const reply = (data: FromWorker) => later(() => listeners.map((listener) => listener({ data })));
    const parts = [new Runs(reply, later, wholeParts), new SeedWork(reply, later)];
    return {
      postMessage: (message: ToWorker) => parts.map((part) => part.receive(message)),
      addEventListener: (type: string, listener: (typeof listeners)[number]) =>
        type === "message" && listeners.push(listener),
    } as unknown as Worker;
  };
  const player = new Player(new Engine(startWorker, expect.unreachable, later));
  const deliver = (): void => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) next();
  };
  player.open(run, 2_000_000);
  deliver();
  return { player, deliver };
}

const run: RunDescription = {
  bench: parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml"),
  experiment: parseExperiment("duration: 10s\nworkload: { clients: 2, operationsPerSecond: 8 }", "free.yaml"),
  seed: 6,
  mutant: null,
  acts: [],
};

test("given a cut at the present, then the cable is open at once, and the future is another", () => {
  const { player, deliver } = startPlayer();
  player.acts.toggleCable("pi-3");
  expect([...player.acts.cutCables.value], "before the simulator has answered").toEqual(["pi-3"]);
  deliver();
  expect([...player.acts.cutCables.value]).toEqual(["pi-3"]);
  expect(player.branches.value).toHaveLength(1);
  expect(player.branch.value?.film.summary.story.some(({ text }) => text.includes("Cable pi-3 is cut"))).toBe(true);
});

test("given a stored run, then playing pauses at its end, and can continue past it", () => {
  const { player, deliver } = startPlayer();
  player.open({ ...run, name: "stored" }, 9_990_000);
  deliver();
  const play = () => {
    player.isPlaying.value = true;
    player.tick(100);
    return [player.nowUs.value, player.isPlaying.value];
  };
  expect([play(), play()]).toEqual([
    [10_000_000, false],
    [10_025_000, true],
  ]);
});

test("given a dead board, then the preview of a cut counts only the running boards", () => {
  const { player, deliver } = startPlayer();
  player.acts.toggleBoard("pi-1", "kill", "start");
  deliver();
  player.seek(2_100_000);
  player.acts.pointAt("pi-3");
  expect(player.ui.hint.value).toBe("pi-3 would be alone; the other 3 boards would carry on.");
  player.acts.toggleCable("pi-3");
  player.acts.pointAt("pi-4");
  expect(player.ui.hint.value).toMatch(/^No majority/);
});

test("given an act in the past, then the future that was seen remains as a branch", () => {
  const { player, deliver } = startPlayer();
  player.seek(6_000_000);
  player.seek(3_000_000);
  player.acts.toggleCable("pi-1");
  deliver();
  const [old, current] = player.branches.value;
  expect(player.branches.value).toHaveLength(2);
  expect(old !== undefined && current !== undefined && partedUs(old, current)).toBe(3_000_000);
  expect(player.nowUs.value).toBe(3_000_000);
  pressKey({ key: "b", shiftKey: false }, player);
  deliver();
  expect([...player.acts.cutCables.value]).toEqual([]);
});

test.runIf(inject("isThorough"))("given a running tab, then the film is extended before its end is reached", () => {
  const { player, deliver } = startPlayer();
  player.isPlaying.value = true;
  player.speed.value = 10_000_000;
  for (let frame = 0; frame < 100; frame += 1) {
    player.tick(50);
    deliver();
  }
  expect(player.nowUs.value).toBe(52_000_000);
});

test("given two compared runs that were exchanged, when both are extended, then they stay different", () => {
  const { player, deliver } = startPlayer();
  player.compare({ ...run, seed: 7 });
  deliver();
  player.exchange(2_000_000);
  player.isPlaying.value = true;
  player.speed.value = 10_000_000;
  for (let frame = 0; frame < 10; frame += 1) {
    player.tick(50);
    deliver();
  }
  const shown = [player.branch.value, player.beside.value].map((each) => each ?? expect.unreachable());
  expect(shown.map(({ run: { seed } }) => seed)).toEqual([7, 6]);
  for (const { film } of shown) expect(film.summary.endUs).toBeGreaterThan(20_000_000);
});

test("given a recorded run that opens while another one starts, then it is shown up to its end, and plays", () => {
  const { player, deliver } = startPlayer();
  const film = player.branch.value?.film ?? expect.unreachable();
  player.acts.toggleCable("pi-3");
  player.open({ ...run, recordedOn: "local" }, 60_000_000, film.since(0, Number.POSITIVE_INFINITY));
  deliver();
  expect(player.nowUs.value).toBe(film.summary.endUs);
  expect([...player.acts.cutCables.value]).toEqual([]);
  player.seek(1_000_000);
  player.isPlaying.value = true;
  player.tick(100);
  expect(player.nowUs.value).toBeGreaterThan(1_000_000);
});

test("given keys, then a selected board is stopped and started, and its cable cut and plugged in", () => {
  const { player, deliver } = startPlayer();
  const press = (key: string): void => {
    pressKey({ key, shiftKey: false }, player);
    deliver();
    player.seek(player.nowUs.value + 1_000);
  };
  const stories = () => player.branch.value?.film.summary.story.map(({ text }) => text) ?? [];
  for (const key of ["2", "k", "k", "c", "c"]) press(key);
  expect(stories().filter((text) => text.includes("pi-2"))).toEqual(
    expect.arrayContaining([
      "The process of pi-2 is killed.",
      "pi-2 starts again.",
      "Cable pi-2 is cut.",
      "Cable pi-2 is whole again.",
    ]),
  );
});

test("given a key that is held down, then its act happens once, and its steps go on", () => {
  const { player } = startPlayer();
  player.ui.selected.value = "pi-2";
  expect(pressKey({ key: "c", shiftKey: false, repeat: true }, player)).toBe(true);
  expect([...player.acts.cutCables.value]).toEqual([]);
  player.seek(2_000_000);
  pressKey({ key: "ArrowLeft", shiftKey: false, repeat: true }, player);
  expect(player.nowUs.value).toBeLessThan(2_000_000);
});

test("given an election timeout that is too short for the bench, then a hundred runs have the shortest possible one", () => {
  const { player, deliver } = startPlayer();
  const seeds: number[] = [];
  const hasty = { ...run, bench: withElectionTimeout(run.bench, 1), seed: 1 };
  player.engine.request({ type: "survey", run: hasty, count: 2 }, (message) => {
    if (message.type === "surveyed") seeds.push(message.result.seed);
  });
  deliver();
  expect(seeds).toEqual([1, 2]);
});

test("given an explained event, then the page shows its moments, and afterwards the former ones", () => {
  const { player } = startPlayer();
  const branch = player.branch.value ?? expect.unreachable();
  const former = [player.nowUs.value, player.spanUs.value];
  const message = messageAt(branch.film, 100);
  player.glideMs = 100;
  player.explain(explain(branch, sending(message)));
  for (let frame = 0; frame < 10; frame += 1) player.tick(16);
  expect(player.nowUs.value).toBeGreaterThan(message.endUs);
  expect(player.nowUs.value - player.spanUs.value).toBeLessThan(message.sentUs);
  pressKey({ key: "Escape", shiftKey: false }, player);
  for (let frame = 0; frame < 10; frame += 1) player.tick(16);
  expect([player.nowUs.value, player.spanUs.value]).toEqual(former);
  expect(player.explained.value).toBeNull();
});

test("given a search, then it finds messages by kind, term and board, and explains what it does not understand", () => {
  const { player, deliver } = startPlayer();
  player.acts.toggleCable("pi-3");
  deliver();
  const film = player.branch.value?.film ?? expect.unreachable();
  const votes = findMessages(film, "vote term=2", 2_000_000);
  expect(votes.length).toBeGreaterThan(3);
  expect(findMessages(film, "lost from=pi-3", 2_000_000)[0]).toMatchObject({
    text: expect.stringMatching(/^pi-3 → .*, lost$/),
  });
  expect(findMessages(film, "to=pi-9", 0)).toBe("There is no board pi-9.");
  expect(findMessages(film, "elephants", 0)).toMatch(/"elephants" is not understood/);
  expect(findMessages(film, "vote to", 0), "while the user types").toMatch(/"to" is not understood/);
});
