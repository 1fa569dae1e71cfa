/** Runs seeds of a campaign on changed code. */

import { WorkerPool } from "../../controller/experiment/fuzz/pool.ts";
import { replicationOfSeed } from "../../controller/experiment/fuzz/seed.ts";
import { messageOf } from "../../device/errors.ts";
import { withBundle } from "./bundle.ts";
import { type Change, changedSources } from "./changes.ts";
import type { Failure } from "./sieve.ts";
import { excerpt } from "./source.ts";

/** Changed code may be slower without being wrong, and a new process must compile it first. A seed usually takes a second. */
const runMsMax = 30_000;

/** Runs the seeds until one fails, crashes or does not end. */
export function firstFailingSeed(
  changes: readonly Change[],
  seeds: readonly number[],
  cores: number,
): Promise<Failure<number> | null> {
  return withBundle("worker.ts", changedSources(changes), async (entry) => {
    const pool = new WorkerPool(Math.min(cores, seeds.length), { entry, runMsMax });
    const waiting = [...seeds];
    const passed = new Set<number>();
    const failures: { readonly seed: number; readonly by: string }[] = [];
    try {
      await pool.work(
        () => {
          const seed = failures.length === 0 ? waiting.shift() : undefined;
          if (seed === undefined) return null;
          return { kind: "seed", seed, mutant: null, replication: replicationOfSeed(seed) } as const;
        },
        ({ seed, failure }) => {
          if (failure === null) passed.add(seed);
          else failures.push({ seed, by: failure.by });
        },
      );
    } catch (error) {
      const by = `the code does not load: ${excerpt(messageOf(error))}`;
      return { by, suspects: seeds.slice(0, 1), remaining: seeds };
    } finally {
      await pool.close();
    }
    const [first] = failures;
    if (first === undefined) return null;
    const remaining = seeds.filter((seed) => !passed.has(seed));
    return { by: `seed ${first.seed}: ${first.by}`, suspects: [first.seed], remaining };
  });
}
