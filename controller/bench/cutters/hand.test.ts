import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Cable, parseBench } from "../../../hardware/bench.ts";
import { type CircuitState, CutterFailure } from "./cutter.ts";
import type { Person } from "./cutter-context.ts";
import { callDevice } from "./deadline.ts";
import { openHandCutter, personMsMax } from "./hand.ts";
import { absentPerson } from "./person.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const bench = parseBench("name: rack\nboards: 3\ncutter: hand\n", "rack.yaml");
const [pi1, pi2, pi3] = [cableNamed("pi-1"), cableNamed("pi-2"), cableNamed("pi-3")] as const;

/**
 * A simulated person who performs one of `acts` for each request: pulls or plugs in cables, or presses Enter. The change can
 * be observed after a delay, as with real brokers.
 */
function personWith(acts: readonly Act[], isWatched = true) {
  const out = new Set<string>();
  const shown = new Set<string>();
  const requests: string[] = [];
  const person: Person = {
    ask(request, signal) {
      requests.push(request);
      const act = acts[requests.length - 1] ?? {};
      return new Promise((resolve) => {
        signal.addEventListener("abort", () => resolve("outdated"), { once: true });
        setTimeout(() => {
          for (const name of act.pull ?? []) out.add(name);
          for (const name of act.plugIn ?? []) out.delete(name);
          setTimeout(() => {
            for (const name of act.pull ?? []) shown.add(name);
            for (const name of act.plugIn ?? []) shown.delete(name);
          }, shownAfterMs);
          if (act.enter === true) resolve("entered");
          if (act.decline === true) resolve("declined");
        }, act.afterMs ?? 2_000);
      });
    },
  };
  const circuitSeen = ({ name }: Cable): CircuitState | null =>
    isWatched ? (shown.has(name) ? "both" : "whole") : null;
  return { person, circuitSeen, requests, out };
}

type Act = {
  readonly pull?: readonly string[];
  readonly plugIn?: readonly string[];
  readonly enter?: true;
  readonly decline?: true;
  readonly afterMs?: number;
};
const shownAfterMs = 1_200;

/** Opens the cutter, and calls it with its deadline. */
async function open(
  person: Person,
  circuitSeen: (cable: Cable) => CircuitState | null = () => null,
  out?: readonly string[],
) {
  const context = { bench, folder: "/", hostOf: fail, person, circuitSeen, virtual: null, openBrokers: null };
  const hand = await openHandCutter({ name: "hand", driver: "hand" }, context, out);
  const call = <Value>(act: (signal: AbortSignal) => Promise<Value>) => callDevice("hand", personMsMax, act);
  return {
    cut: (cable: Cable) => call((signal) => hand.cut(cable, "both", 1_000, signal)),
    heal: (cable: Cable) => call((signal) => hand.heal(cable, signal)),
    read: (cable: Cable) => call((signal) => hand.read(cable, signal)),
    close: () => hand.close(),
  };
}

/** Advances the fake clock until the promise settles. */
async function settled<Value>(promise: Promise<Value>): Promise<Value> {
  let isSettled = false;
  const settling = promise.finally(() => {
    isSettled = true;
  });
  settling.catch(() => undefined);
  while (!isSettled) await vi.advanceTimersByTimeAsync(1_000);
  return settling;
}

test("given a cable that can be observed, then pulling it and plugging it in is enough", async () => {
  const { person, circuitSeen, requests } = personWith([{ pull: ["pi-1"] }, { plugIn: ["pi-1"] }]);
  const cutter = await open(person, circuitSeen);
  await settled(cutter.cut(pi1));
  expect(await cutter.read(pi1)).toBe("both");
  await settled(cutter.heal(pi1));
  expect(await cutter.read(pi1)).toBe("whole");
  expect(requests).toEqual([
    "Pull the cable pi-1 (pi-1:eth0 to switch:1).",
    "Plug the cable pi-1 (pi-1:eth0 to switch:1) back in.",
  ]);
});

test("given a cable that cannot be observed, then the person confirms each change with Enter", async () => {
  const { person, requests } = personWith([{ enter: true }, { enter: true }], false);
  const cutter = await open(person);
  await expect(cutter.read(pi1)).rejects.toThrow("cannot be observed");
  await settled(cutter.cut(pi1));
  await settled(cutter.cut(pi1));
  expect(await cutter.read(pi1)).toBe("both");
  await settled(cutter.heal(pi1));
  expect(requests).toEqual([
    "Pull the cable pi-1 (pi-1:eth0 to switch:1). Then press Enter.",
    "Plug the cable pi-1 (pi-1:eth0 to switch:1) back in. Then press Enter.",
  ]);
});

test("given a wrong cable that was pulled, then the request names it, and then repeats the right one", async () => {
  const acts = [{ pull: ["pi-1"] }, { plugIn: ["pi-1"] }, { pull: ["pi-3"] }];
  const { person, circuitSeen, requests, out } = personWith(acts);
  await settled((await open(person, circuitSeen)).cut(pi3));
  expect(requests).toEqual([
    "Pull the cable pi-3 (pi-3:eth0 to switch:3).",
    "pi-1 was pulled; pi-3 was asked for. Plug the cable pi-1 (pi-1:eth0 to switch:1) back in.",
    "Pull the cable pi-3 (pi-3:eth0 to switch:3).",
  ]);
  expect([...out]).toEqual(["pi-3"]);
});

test("given the broker's cable was pulled instead, then the request also mentions this computer's own cable", async () => {
  const { person, circuitSeen, requests } = personWith([
    { pull: ["broker"] },
    { plugIn: ["broker"] },
    { pull: ["pi-3"] },
  ]);
  await settled((await open(person, circuitSeen)).cut(pi3));
  expect(requests[1]).toMatch(/^broker was pulled; pi-3 was asked for\. .* back in, or this computer's own\.$/);
});

test("given two cables pulled at once, then the fault waits until only the right one is out", async () => {
  const { person, circuitSeen, requests } = personWith([{ pull: ["pi-2", "pi-3"] }, { plugIn: ["pi-2"] }]);
  await settled((await open(person, circuitSeen)).cut(pi3));
  expect(requests[1]).toBe("pi-2 is out as well. Plug the cable pi-2 (pi-2:eth0 to switch:2) back in.");
});

test("given a cable that is already pulled, then the person is not asked", async () => {
  await settled((await open(absentPerson, ({ name }) => (name === "pi-1" ? "both" : "whole"))).cut(pi1));
});

test("given Enter without a pull, then the next request says that the cable still works", async () => {
  const { person, circuitSeen, requests } = personWith([{ enter: true }, { enter: true }, { pull: ["pi-1"] }]);
  const cutting = (await open(person, circuitSeen)).cut(pi1);
  await settled(cutting);
  expect(requests).toEqual([
    "Pull the cable pi-1 (pi-1:eth0 to switch:1).",
    "The cable pi-1 still carries data. Pull it out at one end: pi-1 (pi-1:eth0 to switch:1).",
    "Pull the cable pi-1 (pi-1:eth0 to switch:1).",
  ]);
});

test("given Enter just after a pull, then no second request follows", async () => {
  const { person, circuitSeen, requests } = personWith([{ pull: ["pi-1"], enter: true }]);
  await settled((await open(person, circuitSeen)).cut(pi1));
  expect(requests).toHaveLength(1);
});

test("given a board that stays silent after its cable was plugged in, then the person can go on without it", async () => {
  const { person, circuitSeen, requests } = personWith([{ pull: ["pi-2"] }, { enter: true }, { enter: true }]);
  const cutter = await open(person, circuitSeen);
  await settled(cutter.cut(pi2));
  await settled(cutter.heal(pi2));
  expect(requests[2]).toContain("Nothing comes over the cable pi-2 yet.");
  expect(await cutter.read(pi2)).toBe("whole");
});

test("given a person who is away for ten minutes, then the request waits", async () => {
  const { person, circuitSeen, requests } = personWith([{ pull: ["pi-1"], afterMs: 600_000 }]);
  await settled((await open(person, circuitSeen)).cut(pi1));
  expect(requests).toHaveLength(1);
});

test("given a person who does not come back, then the request times out, and later ones fail without waiting", async () => {
  const { person, circuitSeen } = personWith([{ pull: ["pi-1"] }]);
  const cutter = await open(person, circuitSeen);
  await settled(cutter.cut(pi1));
  await expect(settled(cutter.heal(pi1))).rejects.toThrow("The cable pi-1 was not plugged in within 15 minutes.");
  const fromMs = performance.now();
  await expect(settled(cutter.heal(pi1))).rejects.toThrow(CutterFailure);
  expect(performance.now() - fromMs).toBeLessThan(2_000);
});

test("given no person at a terminal, then a cut fails", async () => {
  await expect(settled((await open(absentPerson)).cut(pi1))).rejects.toThrow(
    "The cable pi-1 was not pulled: there is no person at a terminal.",
  );
});

test("given a person who declines, then the cut fails, and a later one is asked for again", async () => {
  const { person, circuitSeen, requests } = personWith([{ decline: true }, { pull: ["pi-1"] }]);
  const cutter = await open(person, circuitSeen);
  await expect(settled(cutter.cut(pi1))).rejects.toThrow("The cable pi-1 was not pulled: the request was withdrawn.");
  await settled(cutter.cut(pi1));
  expect(requests).toHaveLength(2);
});

test("given a cable that an earlier run left pulled, then the person is asked once to plug it in", async () => {
  const { person, requests } = personWith([{ enter: true }], false);
  const cutter = await open(person, undefined, ["pi-1"]);
  await settled(cutter.heal(pi1));
  expect(await cutter.read(pi1)).toBe("whole");
  expect(requests).toEqual(["Plug the cable pi-1 (pi-1:eth0 to switch:1) back in. Then press Enter."]);
});

test("given an open request, when the cutter is closed, then the cut fails", async () => {
  const { person, circuitSeen } = personWith([]);
  const cutter = await open(person, circuitSeen);
  const cutting = cutter.cut(pi1);
  cutting.catch(() => undefined);
  await vi.advanceTimersByTimeAsync(1_000);
  await cutter.close();
  await expect(cutting).rejects.toThrow("closed");
});

function cableNamed(name: string): Cable {
  return bench.cables.find((cable) => cable.name === name) ?? fail();
}

function fail(): never {
  throw new Error("Unexpected call.");
}
