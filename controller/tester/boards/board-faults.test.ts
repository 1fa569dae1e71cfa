import { afterEach, expect, test, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import type { Bypasses } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { type BoardFaultParts, BoardFaults } from "./board-faults.ts";
import { Recording } from "./recording.ts";
import type { Waiting } from "./waiting.ts";

const second = 1_000_000;
const bench = parseBench("boards: 3", "rack.yaml");

afterEach(() => vi.unstubAllEnvs());

/** Performs actions in virtual time, on a rack whose pi-1 has neither a link nor a login for 200 s. */
async function performOnSlowRack(actions: readonly BenchAction[], bypasses?: Bypasses): Promise<BoardFaults> {
  let nowUs = 0;
  const isBack = () => nowUs >= 200 * second;
  const until: Waiting["until"] = async (condition, withinUs = Number.POSITIVE_INFINITY) => {
    for (const endUs = nowUs + withinUs; !(await condition()); nowUs += second) {
      if (nowUs >= endUs) return false;
      await new Promise(setImmediate);
    }
    return true;
  };
  const node = {
    name: "pi-1",
    hasAgent: false,
    act: () => true,
    launch() {
      node.hasAgent = isBack();
      return node.hasAgent ? Promise.resolve() : Promise.reject(new Error("no route to pi-1"));
    },
  };
  const faults = new BoardFaults({
    bench: {
      kind: "rack",
      bench,
      bypasses,
      pulledByHand: [],
      carryOut: () => Promise.resolve(null),
      observeCable: () => (isBack() ? "whole" : "cut"),
      statuses: () => Promise.resolve(new Map([["pi-1", {}]])),
    },
    nodes: [node],
    settings: { bench, seed: 1, faults: [], scheduled: [], durationUs: second },
    recording: new Recording([node.name]),
    notify: () => undefined,
    nowUs: () => nowUs,
    until,
  } as unknown as BoardFaultParts);
  for (const action of actions) await faults.perform({ id: 1, actions: [action], begins: null, ends: true });
  return faults;
}

const cut = { kind: "cut", cable: "pi-1", direction: "both" } as const;

test.each([
  ["a link", [cut, { kind: "heal", cable: "pi-1" }], /no link within 120 s/],
  ["a boot", [{ kind: "start", board: "pi-1" }], /no route/],
] as const)(
  "given %s that takes 200 s, then a run waits for it only with ADRIFT_PATIENCE",
  async (_, actions, error) => {
    await expect(performOnSlowRack(actions)).rejects.toThrow(error);
    vi.stubEnv("ADRIFT_PATIENCE", "2");
    await expect(performOnSlowRack(actions)).resolves.toBeInstanceOf(BoardFaults);
  },
);

const onWifi: Bypasses = {
  predict: () => Promise.resolve(["pi-1 has Wi-Fi."]),
  isBypassed: () => true,
  confirm: () => Promise.resolve("pi-1 is still connected."),
};

test("given Wi-Fi before a cut or during it, then the run ends with the reason", async () => {
  await expect(performOnSlowRack([cut], onWifi)).rejects.toThrow("pi-1 has Wi-Fi.");
  const later = { ...onWifi, predict: () => Promise.resolve([]) };
  await expect(performOnSlowRack([cut, { kind: "heal", cable: "pi-1" }], later)).rejects.toThrow("still connected");
});

test("given cables that are out without a request, then they are no faults while Wi-Fi bypasses them", async () => {
  const faults = await performOnSlowRack([], onWifi);
  faults.observe();
  expect(faults.log.past).toEqual([]);
});
