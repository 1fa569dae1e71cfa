import { describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import type { Fault } from "../model.ts";
import type { RunEvent } from "../run-result.ts";
import { services } from "../services/services.ts";
import { Chronicler } from "./chronicler.ts";
import { dateManualStep } from "./manual-cuts.ts";

const bench = parseBench("boards: 3", "table.yaml");
const second = 1_000_000;
const cut: Fault = { kind: "cut", target: { kind: "leader" } };

function carrier(atUs: number, board: string, up: boolean, name = "eth0"): RunEvent {
  return { atUs, kind: "happening", board, uncertaintyUs: 300, happening: { kind: "carrier", interface: name, up } };
}

function step(atUs: number, kind: "begin" | "end", fault: Fault, targets: readonly string[]): RunEvent {
  return { atUs, kind: "step", step: kind, fault, targets, isWhole: kind === "end" };
}

function chronicleOf(...events: readonly RunEvent[]) {
  const chronicler = new Chronicler(bench, services);
  for (const event of events) chronicler.add(event);
  const { faults, moments } = chronicler.finish(60 * second);
  const spans = faults.map(({ fault, targets, fromUs, toUs }) => [fault.kind, targets[0], fromUs, toUs]);
  return { spans, moments: moments.map(({ kind, atUs }) => [kind, atUs]) };
}

describe("cables pulled by a person", () => {
  it("given a lost link without a cut, then a person pulled the cable and plugged it in again", () => {
    const { spans, moments } = chronicleOf(carrier(second, "pi-2", false), carrier(4 * second, "pi-2", true));
    expect(spans).toEqual([["hand", "pi-2", second, 4 * second]]);
    expect(moments).toEqual([
      ["fault", second],
      ["heal", 4 * second],
    ]);
  });

  it.each(["docker0", "veth1a2b", "tun0", "wlan0", "eth1"])(
    "given that %s loses its link, then no cable was pulled",
    (name) => {
      expect(chronicleOf(carrier(second, "pi-2", false, name)).spans).toEqual([]);
    },
  );

  it.each(["end0", "enp1s0", "enxb827eb123456"])(
    "given that the system calls its port %s, then a pull counts",
    (name) => {
      const { spans } = chronicleOf(carrier(second, "pi-2", false, name), carrier(2 * second, "pi-2", true, "docker0"));
      expect(spans).toEqual([["hand", "pi-2", second, 60 * second]]);
    },
  );

  it("given a cable that is not plugged in again, then the fault lasts until the end of the run", () => {
    expect(chronicleOf(carrier(second, "pi-2", false)).spans).toEqual([["hand", "pi-2", second, 60 * second]]);
  });

  it("given a cable that the experiment cut, then no person pulled it, nor while the link is being restored", () => {
    const { spans } = chronicleOf(
      step(second, "begin", cut, ["pi-2"]),
      carrier(second + 5, "pi-2", false),
      step(3 * second, "end", cut, ["pi-2"]),
      carrier(5 * second, "pi-2", false),
      carrier(6 * second, "pi-2", true),
    );
    expect(spans).toEqual([["cut", "pi-2", second, 3 * second]]);
  });

  it("given a person who pulls a cable after its cut was healed, then both are reported", () => {
    const { spans } = chronicleOf(
      step(second, "begin", cut, ["pi-2"]),
      carrier(second + 5, "pi-2", false),
      step(3 * second, "end", cut, ["pi-2"]),
      carrier(4 * second, "pi-2", true),
      carrier(5 * second, "pi-2", false),
    );
    expect(spans.map(([kind]) => kind)).toEqual(["cut", "hand"]);
  });

  it("given another cable cut by the experiment, then a person's pull is still detected", () => {
    const { spans } = chronicleOf(step(second, "begin", cut, ["pi-1"]), carrier(2 * second, "pi-2", false));
    expect(spans.map(([kind, cable]) => [kind, cable])).toEqual([
      ["cut", "pi-1"],
      ["hand", "pi-2"],
    ]);
  });

  it("given a switch port and a board that report the same pull, then it counts once, from the first report", () => {
    const { spans } = chronicleOf(
      { atUs: second, kind: "link", cable: "pi-2", up: false },
      carrier(second + 90, "pi-2", false),
      { atUs: 3 * second, kind: "link", cable: "pi-2", up: true },
      carrier(3 * second + 90, "pi-2", true),
    );
    expect(spans).toEqual([["hand", "pi-2", second, 3 * second]]);
  });

  it("given a switch without power, then its cables were not pulled", () => {
    const off: Fault = { kind: "switch-off", target: { kind: "all" } };
    const { spans } = chronicleOf(step(second, "begin", off, ["switch"]), carrier(second + 9, "pi-3", false));
    expect(spans.map(([kind]) => kind)).toEqual(["switch-off"]);
  });

  describe("at the experiment's request", () => {
    const byHand = { askedUs: 5 * second, observedUs: 9 * second };
    const pulled: RunEvent = { ...step(9 * second, "begin", cut, ["pi-2"]), byHand } as RunEvent;
    const asked: RunEvent = { atUs: 5 * second, kind: "asked", cable: "pi-2", to: "pull" };

    it("then the fault begins when the board lost its link", () => {
      const lost = carrier(8 * second, "pi-2", false);
      const placed = dateManualStep(pulled, [carrier(second, "pi-2", false), lost], bench);
      expect(placed.atUs).toBe(8 * second);
      const { spans, moments } = chronicleOf(asked, placed, lost);
      expect(spans).toEqual([["cut", "pi-2", 8 * second, 60 * second]]);
      expect(moments).toEqual([["fault", 8 * second]]);
    });

    it("then a container that stops meanwhile does not date the fault", () => {
      const changes = [carrier(7 * second, "pi-2", false), carrier(8 * second, "pi-2", false, "docker0")];
      expect(dateManualStep(pulled, changes, bench).atUs).toBe(7 * second);
    });

    it("then a cable plugged in before the request ends the fault at that time", () => {
      const ended = {
        ...step(20 * second, "end", cut, ["pi-2"]),
        byHand: { askedUs: 20 * second, observedUs: 20 * second },
      };
      const changes = [carrier(8 * second, "pi-2", false), carrier(12 * second, "pi-2", true)];
      expect(dateManualStep(ended as RunEvent, changes, bench).atUs).toBe(12 * second);
    });

    it("then, without a link report, the first board that lost its leader dates the fault", () => {
      const missing = (atUs: number): RunEvent => {
        return { atUs, kind: "board", board: "pi-3", event: { type: "leader", leader: null, term: 1 } };
      };
      const placed = dateManualStep(pulled, [missing(6 * second), missing(8 * second), missing(8.5 * second)], bench);
      expect(placed.atUs).toBe(8 * second);
    });

    it("then, without any report, the fault begins when it was observed", () => {
      expect(dateManualStep(pulled, [carrier(8 * second, "pi-1", false)], bench).atUs).toBe(9 * second);
    });

    it("then requested cables do not count as unrequested pulls, but a third one does", () => {
      const both: RunEvent = { ...step(9 * second, "begin", cut, ["pi-1", "pi-2"]), byHand } as RunEvent;
      const other: RunEvent = { ...asked, cable: "pi-1" };
      const { spans } = chronicleOf(
        asked,
        other,
        carrier(6 * second, "pi-1", false),
        carrier(7 * second, "pi-3", false),
        carrier(8 * second, "pi-3", true),
        both,
        carrier(9 * second, "pi-2", false),
      );
      expect(spans.map(([kind, cable]) => [kind, cable])).toEqual([
        ["hand", "pi-3"],
        ["cut", "pi-1"],
      ]);
    });
  });
});
