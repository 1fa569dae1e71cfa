import { expect, test } from "vitest";
import { realTime } from "../../bench/time.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { LiveClients } from "./live-clients.ts";
import type { PresentOperation } from "./live-recorder.ts";

const experiment = parseExperiment("duration: 10s\nworkload: { clients: 3, operationsPerSecond: 8 }", "free.yaml");
const secondUs = 1_000_000;

test.each([
  ["at once", 0],
  ["so late that one is always open", 10 * secondUs],
])("given operations that are answered %s, then a check never covers more than about a minute", async (_, answerUs) => {
  const clock = { us: 0 };
  const time = {
    nowUs: () => clock.us,
    wallUs: () => clock.us,
    // All clients that wait advance the same clock.
    async sleep(us: number) {
      for (const endUs = clock.us + us; clock.us < endUs; clock.us += secondUs / 100) await new Promise(setImmediate);
    },
  };
  const perform = async () => {
    await time.sleep(answerUs);
    return { type: "ok", result: null } as const;
  };
  const histories: { fromUs: number; toUs: number; readonly keys: Set<string> }[] = [];
  const begin = () => histories.push({ fromUs: clock.us, toUs: clock.us, keys: new Set() });
  let open = 0;
  const recorder = {
    addOperation({ type, key }: PresentOperation) {
      open += type === "invoke" ? 1 : -1;
      const history = histories.at(-1);
      history?.keys.add(key);
      if (history !== undefined) history.toUs = clock.us;
    },
    beginHistory: begin,
    get isQuiet() {
      return open === 0;
    },
  };
  begin();
  const bench = { connectClient: () => Promise.resolve({ perform, close: () => Promise.resolve() }) };
  const clients = await LiveClients.start({ experiment, bench, time, recorder });
  while (histories.length < 4) await time.sleep(secondUs);
  await clients.close();

  const whole = histories.slice(0, 3);
  for (const { fromUs, toUs } of whole) expect(toUs - fromUs).toBeLessThan(80 * secondUs);
  const keys = whole.flatMap((history) => [...history.keys]);
  expect(new Set(keys).size).toBe(keys.length);
});

test("given a client that cannot connect, then those that have connected are closed", async () => {
  const closed: string[] = [];
  const perform = () => Promise.reject(new Error("Nothing is asked."));
  const connectClient = (name: string) =>
    name === "c3"
      ? Promise.reject(new Error("No broker can be reached."))
      : Promise.resolve({ perform, close: () => Promise.resolve(void closed.push(name)) });
  const recorder = { addOperation: () => undefined, beginHistory: () => undefined, isQuiet: true };
  const starting = LiveClients.start({ experiment, bench: { connectClient }, time: realTime, recorder });
  await expect(starting).rejects.toThrow("No broker can be reached.");
  expect(closed).toEqual(["c1", "c2"]);
});
