import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { targetWidthsOf } from "./cabling.ts";
import { distance, distanceToLine, grown, isWithin, overlap, pointsOn } from "./geometry.ts";
import { placeLabels } from "./labels.ts";
import { placeCells } from "./log-columns.ts";
import { place } from "./places.ts";
import { wayOf } from "./ways.ts";
import { connections, groupsOf, wire } from "./wiring.ts";

const laptop = { width: 1_280, height: 420 };
const low = [
  { width: 1_150, height: 260 },
  { width: 740, height: 230 },
];
const sizes = [laptop, ...low, { width: 640, height: 400 }, { width: 390, height: 500 }];
const named = (kind, count) =>
  Array.from({ length: count }, (_, at) => ({ kind, name: `${kind[0]}${at + 1}`, lines: [{ text: "" }], log: [] }));

test("the cluster view imports nothing of Raft, of a service or of a film", () => {
  const sources = readdirSync(import.meta.dirname).filter((name) => /(?<!\.test)\.tsx?$/.test(name));
  const imports = sources.flatMap(
    (name) => readFileSync(`${import.meta.dirname}/${name}`, "utf8").match(/(?<=from ")\.\.[^"]+/g) ?? [],
  );
  expect(new Set(imports)).toEqual(new Set(["../tab/size.ts", "../tab/theme.ts"]));
});

test.each(sizes)(
  "at $width × $height, up to 12 boards and 6 clients are in the picture, and none covers another",
  (size) => {
    for (let boards = 1; boards <= 12; boards += 1) {
      for (let clients = 0; clients <= 6; clients += 1) {
        const places = place(wire([...named("board", boards), ...named("client", clients)]), size);
        const { machines } = places;
        const misplaced = machines.filter(
          (one) => !isWithin(one, places) || machines.some((other) => other !== one && overlap(one, other)),
        );
        expect(misplaced, `${boards} boards, ${clients} clients`).toEqual([]);
      }
    }
  },
);

test.each(sizes)("at $width × $height, a click on the middle of a cable cuts no other cable", (size) => {
  const { cables } = place(wire(named("board", 7)), size);
  const widths = targetWidthsOf(cables);
  for (const { name, curve } of cables) {
    const middle = pointsOn(curve)[12];
    const hit = cables.filter((other, at) => distanceToLine(middle, pointsOn(other.curve)) < widths[at] / 2);
    expect(hit.map((cable) => cable.name)).toEqual([name]);
  }
});

test.each([2, 3, 4, 5, 6, 7, 8])("with %i boards, a wide target never covers the middle of another cable", (boards) => {
  const lineWidth = 5;
  for (let width = 400; width <= 1_900; width += 100) {
    for (let height = 230; height <= 530; height += 30) {
      const { cables } = place(wire(named("board", boards)), { width, height });
      const widths = targetWidthsOf(cables);
      for (const { name, curve } of cables) {
        const gaps = cables.map((other) => distanceToLine(pointsOn(curve)[12], pointsOn(other.curve)));
        // Where two lines touch, either may take the click.
        const covering = cables.filter((_, at) => gaps[at] >= lineWidth && gaps[at] < widths[at] / 2);
        expect(covering, `${name} at ${width} × ${height}`).toEqual([]);
      }
    }
  }
});

describe("given a split of two against three", () => {
  const wiring = wire(
    [...named("board", 5), ...named("client", 1)],
    [
      ["b1", "b3", "b4"],
      ["b2", "b5"],
    ],
  );
  const places = place(wiring, laptop);
  const endOf = (message) => wayOf(places, { label: "", progress: 1, ...message }).points.at(-1);

  test("then each group has a side of its own", () => {
    expect(groupsOf(wiring)).toHaveLength(2);
    const boards = places.machines.filter(({ kind }) => kind === "board").sort((one, other) => one.x - other.x);
    expect(boards.map(({ name }) => name)).toEqual(["b1", "b3", "b4", "b2", "b5"]);
  });

  test("then a lost message stays on its sender's side, and a client reaches both", () => {
    const [plug] = places.cables.find(({ look }) => look === "cut").loose;
    expect(endOf({ from: "b1", to: "b2", loss: "lost" }).x).toBeLessThan(plug.x);
    expect(endOf({ from: "b2", to: "b1", loss: "lost" }).x).toBeGreaterThan(plug.x);
    for (const { machine, ...socket } of places.ports.filter((port) => port.machine.startsWith("b"))) {
      expect(distance(endOf({ from: "c1", to: machine }), socket)).toBeLessThan(15);
    }
  });
});

test.each([laptop, ...low])("at $width × $height, five boards stand side by side, and are readable", (size) => {
  const { machines, scale } = place(wire([...named("board", 5), ...named("client", 1)]), size);
  expect(new Set(machines.filter(({ kind }) => kind === "board").map(({ y }) => y)).size).toBe(1);
  expect(scale).toBeGreaterThan(0.7);
});

test.each(sizes)("at $width × $height, a single board does not lie on its side", (size) => {
  expect(place(wire([...named("board", 1), ...named("client", 1)]), size).isUpright).toBe(false);
});

test("a client stands above the board on which it runs", () => {
  const { machines, cables } = wire(named("board", 3));
  const guest = { name: "c1", kind: "client", host: "b3" };
  const places = place({ machines: [...machines, guest], cables: [...cables, ...connections("c1", ["b3"])] }, laptop);
  const [client, board] = ["c1", "b3"].map((name) => places.machines.find((each) => each.name === name));
  expect(client.x).toBeCloseTo(board.x);
  expect(client.y).toBeLessThan(board.y - board.height / 2);
  expect(placeLabels(places, [{ from: "c1", to: "b3", label: "record", progress: 1 }]).parcels[0].box).toBeDefined();
});

test("threads reach their memory without a switch", () => {
  const machines = [...named("board", 2), ...named("client", 1)].map((each) => ({ ...each, isSoftware: true }));
  expect(wire(machines)).toEqual({ machines, cables: connections("c1", ["b1", "b2"]) });
});

test("a client's own way to a board that is cut off avoids the switch and the empty socket", () => {
  const places = place(wire([...named("board", 3), ...named("client", 1)], [["b2"], ["b1", "b3"]]), laptop);
  const { points } = wayOf(places, { from: "c1", to: "b2", label: "", progress: 1 });
  const avoided = [places.machines.find(({ kind }) => kind === "switch"), ...places.ports];
  expect(Math.min(...points.flatMap((point) => avoided.map((each) => distance(point, each))))).toBeGreaterThan(30);
});

test.each(sizes)("at $width × $height, two loose plugs of a node lie apart", (size) => {
  const cables = ["b2", "b3"].map((name) => ({ name, ends: ["b1", name], look: "cut" }));
  const [one, other] = place({ machines: named("board", 3), cables }, size).cables;
  expect(distance(one.loose[0], other.loose[0])).toBeGreaterThan(24);
});

test("without a switch, the plugs come out of the node that is cut off", () => {
  const cables = [
    { name: "a", ends: ["b1", "b2"], look: "cut" },
    { name: "b", ends: ["b2", "b3"], look: "cut" },
  ];
  expect(place({ machines: named("board", 3), cables }, laptop).cables.map(({ ends }) => ends[0])).toEqual([
    "b2",
    "b2",
  ]);
});

test.each(sizes)("at $width × $height, no label covers a label or a machine at any moment of a flight", (size) => {
  const boards = named("board", 4);
  const { machines, cables } = wire(boards, [["b1"], ["b2", "b3", "b4"]]);
  const places = place({ machines, cables: cables.with(0, { ...cables[0], words: "click to plug in" }) }, size);
  const pairs = boards.flatMap((from) => boards.map((to) => ({ from: from.name, to: to.name })));
  for (let tenths = 1; tenths <= 10; tenths += 1) {
    const messages = pairs.map((pair) => ({ ...pair, label: `echo ${pair.from}`, progress: tenths / 10 }));
    const { notes, parcels } = placeLabels(places, messages);
    const labels = [...notes, ...parcels.flatMap(({ box }) => box ?? [])];
    const all = [...labels, ...places.machines];
    expect(labels.length).toBeGreaterThan(3);
    expect(labels.filter((one) => all.some((other) => other !== one && overlap(grown(one, 1), other)))).toEqual([]);
  }
});

describe("given logs of different lengths", () => {
  const logOf = (length, text) => Array.from({ length }, (_, at) => ({ index: at + 1, text, state: "final" }));
  const logs = [logOf(9, "x = 1"), logOf(8, "x = 100"), logOf(2, "x = 1")];
  const [longest, shorter, behind] = logs.map((log) => placeCells(log, logs, 200));

  test("then an index has the same place in each", () => {
    const placesOf = (cells) => cells.map(({ index, left, width }) => [index, left, width]);
    expect(longest.at(-1)).toMatchObject({ index: 9, isShort: false });
    expect(placesOf(shorter)).toEqual(placesOf(longest.slice(0, -1)));
  });

  test("then an overwritten entry shares the place of its successor, and moves no other", () => {
    const repaired = logs[0].toSpliced(-1, 0, { index: 9, text: "x = 1", state: "lost" });
    const [lost, successor] = placeCells(repaired, [...logs, repaired], 200).slice(-2);
    expect(lost).toMatchObject({ left: successor.left, isHalf: true });
    expect(placeCells(logs[1], [...logs, repaired], 200)).toEqual(shorter);
  });

  test("then one that is far behind does not look empty", () => {
    expect(behind).toMatchObject([{ index: 2 }]);
  });
});
