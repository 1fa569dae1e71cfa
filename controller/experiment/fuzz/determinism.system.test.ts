import { describe, expect, it } from "vitest";
import { replicationOfSeed } from "./seed.ts";
import { runSeed } from "./seed-run.ts";

const seeds = 20;

describe("campaigns are reproducible", () => {
  it(`given each of ${seeds} seeds, when it runs twice, then both runs are identical`, () => {
    for (let seed = 1; seed <= seeds; seed += 1) {
      const options = { replication: replicationOfSeed(seed) };
      const [first, second] = [runSeed(seed, options), runSeed(seed, options)];
      expect(second.run.fingerprint, `seed ${seed}`).toBe(first.run.fingerprint);
      expect(second.run.events, `seed ${seed}`).toBe(first.run.events);
      expect(JSON.stringify(second.run.history), `seed ${seed}`).toBe(JSON.stringify(first.run.history));
    }
  });
});
