import { describe, expect, it } from "vitest";
import type { Answer, Job } from "./jobs.ts";
import { WorkerPool } from "./pool.ts";

const found = { by: "election safety", detail: "two leaders", atUs: 1 };

/** A worker whose seeds 2 to 5 end in different ways. Seed 7 fails, and a run that shrinks it crashes. */
const worker = `
  import { parentPort } from "node:worker_threads";
  parentPort.on("message", (job) => {
    const from = job.seed ?? job.fromSeed;
    for (let seed = from; seed < from + (job.seedsMax ?? 1); seed += 1) {
      parentPort.postMessage({ kind: "progress", seed, shrinks: seed === 7 ? ${JSON.stringify(found)} : null });
      if (seed === 2 || seed === 7) process.exit(3);
      if (seed === 3) throw new Error("not caught");
      if (seed === 4) for (;;);
      if (seed === 5) for (const end = Date.now() + 500; ; ) if (Date.now() > end) process.kill(process.pid, "SIGKILL");
    }
    parentPort.postMessage({ kind: job.kind, seed: job.seed, failure: null });
  });`;

const entryOf = (program: string): URL => new URL(`data:text/javascript,${encodeURIComponent(program)}`);

async function answersTo(jobs: readonly Job[], { program = worker, runMsMax = 60_000 } = {}): Promise<Answer[]> {
  const pool = new WorkerPool(1, { entry: entryOf(program), runMsMax });
  const left = [...jobs];
  const answers: Answer[] = [];
  try {
    await pool.work(
      () => left.shift() ?? null,
      (answer) => answers.push(answer),
    );
    return answers;
  } finally {
    await pool.close();
  }
}

const seeds = (...numbers: readonly number[]): Job[] =>
  numbers.map((seed) => ({ kind: "seed", seed, mutant: null, replication: "push" }));

describe("the workers of a campaign", () => {
  it("given seeds that end their worker, then these seeds fail and the others still run", async () => {
    const by = "a crash of the simulation";
    const killed = process.platform === "win32" ? "ended with status 1" : "ended with SIGKILL";
    expect(await answersTo(seeds(1, 2, 3, 5, 6))).toMatchObject([
      { seed: 1, failure: null },
      { seed: 2, crashed: true, failure: { by, detail: "Its thread exited with status 3." } },
      { seed: 3, crashed: true, failure: { by, detail: expect.stringContaining("not caught") } },
      { seed: 5, crashed: true, failure: { by, detail: expect.stringContaining(killed) } },
      { seed: 6, failure: null },
    ]);
  });

  it("given a seed with an endless loop, then it fails and the next seed runs", async () => {
    expect(await answersTo(seeds(4, 6), { runMsMax: 400 })).toMatchObject([
      { seed: 4, crashed: true, failure: { by: "a run that does not end" } },
      { seed: 6, failure: null },
    ]);
  });

  it("given a mutant that crashes a worker, then the seed that was running has caught it", async () => {
    const range = { mutant: "any", fromSeed: 1, seedsMax: 9, replication: "push" } as const;
    const jobs = (["probe", "hunt"] as const).map((kind) => ({ kind, ...range }));
    expect(await answersTo(jobs)).toMatchObject([
      { kind: "probe", caught: true },
      { kind: "hunt", crashed: true, report: { caught: true, seed: 2, seeds: 2, by: "a crash of the simulation" } },
    ]);
  });

  it("given a crash during shrinking, then the original failure stands", async () => {
    const shrink = { kind: "shrink", seed: 7, failure: found, mutant: null, replication: "push" } as const;
    expect(
      await answersTo([shrink, { kind: "hunt", mutant: "any", fromSeed: 6, seedsMax: 9, replication: "push" }]),
    ).toMatchObject([{ kind: "hunt", crashed: true, report: { seed: 7, by: found.by, detail: found.detail } }]);
  });

  it("given a pool that is closed during a job, then no seed is blamed, and no further job begins", async () => {
    const pool = new WorkerPool(1, { entry: entryOf(worker), runMsMax: 60_000 });
    const left = seeds(1, 4, 6);
    const answers: Answer[] = [];
    const working = pool.work(
      () => left.shift() ?? null,
      (answer) => answers.push(answer),
    );
    await expect.poll(() => left, { timeout: 60_000 }).toHaveLength(1);
    await Promise.allSettled([working, pool.close()]);
    expect({ answers, left }).toMatchObject({ answers: [{ seed: 1 }], left: [{ seed: 6 }] });
  });

  it("given code that cannot be loaded, then the campaign ends with that error and blames no seed", async () => {
    await expect(answersTo(seeds(1), { program: "const = 1;" })).rejects.toThrow(/before it ran a seed.*SyntaxError/s);
  });
});
