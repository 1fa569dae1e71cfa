import { describe, expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import type { FilmOutage } from "../film/film.ts";
import { formatAddress, parseAddress, viewOf } from "./address.ts";
import { findRun, hasRunOf } from "./found-run.ts";
import { previewCuts } from "./sandbox/preview.ts";
import { planSide } from "./sandbox/sides.ts";
import { formatMoment, formatSpeed, ticksOf } from "./time.ts";
import { disconnectionsOf } from "./timeline/disconnections.ts";
import { layOut } from "./timeline/layout.ts";

const benchOf = (name: string) => parseBench(builtInBench(name)?.text ?? "", `${name}.yaml`);

describe("the layout", () => {
  test("given two switches, then the boards of each are neighbours", () => {
    const rows = layOut(benchOf("two-switches"), 0, 600);
    expect(rows.map(({ name }) => name)).toEqual(["pi-1", "pi-2", "pi-3", "pi-4", "pi-5", "controller"]);
  });

  test("given ten ports, then port 10 comes last", () => {
    const rows = layOut(parseBench("boards: 10", "ten.yaml"), 0, 900);
    expect(rows.filter(({ kind }) => kind === "board").at(-1)?.name).toBe("pi-10");
  });

  test("given any height, then all rows fit", () => {
    for (const name of ["three-boards", "five-boards", "two-switches", "inbox-per-board"]) {
      for (const bottom of [300, 500, 900]) {
        const rows = layOut(benchOf(name), 40, bottom);
        const last = rows.at(-1);
        expect((last?.y ?? 0) + (last?.height ?? 0) / 2).toBeLessThanOrEqual(bottom + 1);
      }
    }
  });
});

describe("disconnections", () => {
  const outage = (kind: "cable" | "node", name: string, fromUs: number, toUs: number | null): FilmOutage => {
    return { kind, name, fromUs, toUs, loses: "both", leaseEndsUs: null };
  };
  const boards = ["pi-1", "pi-2", "pi-3", "pi-4", "pi-5"];

  test("given one cut cable, then the paper is open on both sides of its board", () => {
    const disconnections = disconnectionsOf(benchOf("five-boards"), boards, [outage("cable", "pi-3", 5, 9)]);
    expect(disconnections).toEqual([
      { after: 1, fromUs: 5, toUs: 9, cause: "cable pi-3 is cut" },
      { after: 2, fromUs: 5, toUs: 9, cause: "cable pi-3 is cut" },
    ]);
  });

  test("given overlapping cuts, then a disconnection stays open until the last one is healed", () => {
    const disconnections = disconnectionsOf(benchOf("five-boards"), boards, [
      outage("cable", "pi-2", 1, 4),
      outage("cable", "pi-3", 2, null),
    ]);
    expect(disconnections.find(({ after }) => after === 1)).toMatchObject({ fromUs: 1, toUs: null });
    expect(disconnections.find(({ after }) => after === 0)).toMatchObject({ fromUs: 1, toUs: 4 });
  });

  test("given a cable and a broker that fail together, then the cause does not call both cables", () => {
    const outages = [outage("cable", "pi-3", 1, null), outage("node", "broker", 1, null)];
    expect(disconnectionsOf(benchOf("five-boards"), boards, outages)[0]?.cause).toBe("2 parts of the network are down");
  });

  test("given a broker that is down, then no board reaches another", () => {
    expect(disconnectionsOf(benchOf("five-boards"), boards, [outage("node", "broker", 1, null)])).toHaveLength(4);
  });
});

test("given two boards that are off, then a plan to separate a third says that no majority remains", () => {
  expect(planSide(benchOf("five-boards"), new Set(), "pi-1", null, ["pi-2", "pi-3"]).text).toContain("no majority");
});

test("the preview of a cut says who would be alone, and whether a majority remains", () => {
  const bench = benchOf("five-boards");
  const cut = (...cables: readonly string[]) => new Set(cables);
  expect(previewCuts(bench, cut(), cut("pi-3"), [])).toBe("pi-3 would be alone; the other 4 boards would carry on.");
  expect(previewCuts(bench, cut("pi-1", "pi-2"), cut("pi-1", "pi-2", "pi-3"), [])).toMatch(/^No majority/);
  expect(previewCuts(benchOf("two-switches"), cut(), cut("trunk"), [])).toBe(
    "pi-1 and pi-2 would be cut off; the other 3 boards would carry on.",
  );
});

describe("the plan for a board's side of the cluster view", () => {
  const bench = benchOf("two-switches");

  test("given one board, then its cable is cut", () => {
    const { cut, plugIn, text } = planSide(bench, new Set(), "pi-1", null, []);
    expect({ cut, plugIn }).toEqual({ cut: ["pi-1"], plugIn: [] });
    expect(text).toBe("Cut cable pi-1: pi-1 would be alone; the other 4 boards would carry on.");
  });

  test("given another board that joins it, then the trunk is cut instead", () => {
    const { cut, plugIn, text } = planSide(bench, new Set(["pi-1"]), "pi-2", "pi-1", []);
    expect({ cut, plugIn }).toEqual({ cut: ["trunk"], plugIn: ["pi-1"] });
    expect(text).toBe(
      "Cut cable trunk, plug in pi-1: pi-1 and pi-2 would be cut off; the other 3 boards would carry on.",
    );
  });

  test("given the last separated board, then it returns to the others", () => {
    const { cut, plugIn, text } = planSide(bench, new Set(["pi-1"]), "pi-1", "pi-3", []);
    expect({ cut, plugIn }).toEqual({ cut: [], plugIn: ["pi-1"] });
    expect(text).toBe("Plug in pi-1: all boards could reach each other again.");
  });

  test("given a board on its own side, then nothing is cut", () => {
    expect(planSide(bench, new Set(), "pi-1", "pi-2", [])).toMatchObject({ cut: [], plugIn: [] });
  });

  test("given sides that would need a broker each, then nothing is cut", () => {
    const plan = planSide(benchOf("five-boards"), new Set(["pi-1"]), "pi-2", "pi-1", []);
    expect(plan).toEqual({ cut: [], plugIn: [], text: expect.stringContaining("no cables were found") });
  });
});

describe("the address", () => {
  const usual = {
    stored: null,
    bench: "five-boards",
    experiment: "free",
    seed: 1,
    mutant: null,
    electionMs: null,
    replication: null,
    acts: [],
    atUs: 0,
    spanUs: null,
    beside: null,
  };

  test("given a view, then its address opens the same view", () => {
    const view = {
      stored: null,
      bench: "two-switches",
      experiment: "trunk-split",
      seed: 6,
      mutant: "answers-before-commit",
      electionMs: 80,
      replication: "pull",
      acts: [
        { atUs: 4_200_000, name: "cut", target: "pi-3" },
        { atUs: 5_000_001, name: "write", target: "x=a&b, c: 1+1 % 😀" },
      ],
      atUs: 5_250_000,
      spanUs: 3_200_000,
      beside: null,
    } as const;
    expect(parseAddress(formatAddress(view), usual)).toEqual(view);
  });

  test.each([
    ["at=1", "bench"],
    ["at=1&for=3", "messages"],
    ["for=3&show=bench", "bench"],
    ["show=messages", "messages"],
    ["show=logs", "logs"],
  ])("given %s, then it opens the view %s, also when it is copied", (query, view) => {
    const address = parseAddress(`#five-boards/free?${query}`, usual);
    expect([address, parseAddress(formatAddress(address), usual)].map(viewOf)).toEqual([view, view]);
  });

  test("given a stored run, then its address names it", () => {
    const view = { ...usual, stored: "2026-03-04T05-06-07-cuts", atUs: 5_250_000 };
    expect(formatAddress(view)).toBe("#runs/2026-03-04T05-06-07-cuts?at=5.25");
    expect(parseAddress(formatAddress(view), usual)).toEqual(view);
  });

  test("given two runs, then the address opens both", () => {
    const { atUs: _, spanUs: __, beside: ___, ...run } = usual;
    const beside = { ...run, seed: 7, acts: [{ atUs: 1_000_000, name: "cut", target: "pi-3" }] } as const;
    expect(formatAddress({ ...usual, beside })).toBe(
      "#five-boards/free?seed=1&at=0&beside=five-boards/free?seed=7&do=1:cut:pi-3",
    );
    expect(parseAddress(formatAddress({ ...usual, beside }), usual)).toEqual({ ...usual, beside });
  });

  test("given acts that were written in another order, then they happen in the order of time", () => {
    const { acts } = parseAddress("#a/b?do=5:heal:pi-1,4:cut:pi-1", usual);
    expect(acts.map(({ name }) => name)).toEqual(["cut", "heal"]);
  });

  test("given a rule or a stored run that the page does not have, then no rule is broken, and the run is not found", () => {
    const experiment = parseExperiment("duration: 10s", "free.yaml");
    const page = { benches: [benchOf("five-boards")], experiments: [experiment], mutants: [], contained: [] };
    expect(findRun({ ...usual, mutant: "sleeps-late" }, page).run.mutant).toBeNull();
    expect(hasRunOf({ ...usual, stored: "2026-03-04T05-06-07-cuts" }, page)).toBe(false);
    expect(hasRunOf(usual, page)).toBe(true);
  });

  test("given nonsense, then it opens the usual view", () => {
    expect(parseAddress("", usual)).toEqual(usual);
    expect(parseAddress("#a/b?seed=-1&do=1:explode:pi-1,x&at=soon", usual)).toEqual({
      ...usual,
      bench: "a",
      experiment: "b",
    });
  });
});

test("times have the unit and the decimals that the visible span needs", () => {
  expect(ticksOf(3_050_000, 6_250_000, 940).map(({ label }) => label)).toEqual([
    "3.5",
    "4 s",
    "4.5",
    "5 s",
    "5.5",
    "6 s",
  ]);
  expect([formatMoment(4_313_800, 3_600), formatMoment(5_250_000, 3_200_000)]).toEqual(["4.3138 s", "5.25 s"]);
  expect([250_000, 500, 1_000_000, 120_000_000].map(formatSpeed)).toEqual([
    "1 s lasts 4 s",
    "1 ms lasts 2 s",
    "1 s lasts 1 s",
    "2 min last 1 s",
  ]);
});
