import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Dispatch, type SeriesProgress } from "./dispatch.ts";

/** One letter for each run: valid, unknown, invalid, or an error. */
const verdicts = { v: "valid", u: "unknown", i: "invalid" };

function jobsOf(script: string) {
  return [...script].map((_, place) => ({
    place,
    isFirst: place === 0,
    isLast: place === script.length - 1,
  }));
}

function resultOf(script: string, { place }, watcher) {
  if (script[place] === "e") throw new Error(`error in ${place + 1}`);
  const interrupted = watcher.isInterrupted();
  const verdict = interrupted ? "unknown" : verdicts[script[place]];
  return { digest: { verdict, virtualUs: 10, result: { interrupted, faults: [{}, {}] } } };
}

/** The verdicts that count, or the error. `delay` decides the order in which runs end. */
function outcomeOf(script: string, workerCount: number, delay = async () => {}, watcher = {}) {
  const own = (job, its) => delay().then(() => resultOf(script, job, its));
  const worker = { ready: Promise.resolve(true), run: (job, its) => own(job, its).catch(() => null) };
  const dispatch = new Dispatch(jobsOf(script), { isInterrupted: () => false, ...watcher });
  return dispatch.run({ own, workers: Array(workerCount).fill(worker) }).then(
    (ended) => ended.map(({ digest }) => digest.verdict[0]).join(""),
    (error) => error.message,
  );
}

test.each([
  ["vvvv", "vvvv"],
  ["vvivi", "vvi"],
  ["vuvi", "vuvi"],
  ["uvuui", "uvuu"],
  ["vevi", "error in 2"],
  ["viev", "vi"],
])("the runs %s end as %s", async (script, expected) => {
  expect(await outcomeOf(script, 0)).toBe(expected);
});

test("neither the number of lanes nor their speed changes the outcome", async () => {
  const scripts = fc.string({ unit: fc.constantFrom(..."vvvvvuuie"), minLength: 1, maxLength: 12 });
  await fc.assert(
    fc.property(scripts, fc.integer({ min: 1, max: 6 }), fc.scheduler(), async (script, workers, scheduler) => {
      const together = outcomeOf(script, workers, () => scheduler.schedule(Promise.resolve()));
      expect(await scheduler.waitFor(together)).toBe(await outcomeOf(script, 0));
    }),
  );
});

test("workers take runs, but not the last, and one that never starts delays nothing", async () => {
  const run = async (job, watcher) => resultOf("vvvvvv", job, watcher);
  const workers = [
    { ready: Promise.resolve(true), run },
    { ready: new Promise(() => {}), run },
  ];
  const ended = await new Dispatch(jobsOf("vvvvvv"), { isInterrupted: () => false }).run({ own: run, workers });
  expect(ended.some(({ isFromWorker }) => isFromWorker)).toBe(true);
  expect(ended.at(-1)).toMatchObject({ job: { isLast: true }, isFromWorker: false });
});

test("the last run begins while the workers still have others to take", async () => {
  const begun: number[] = [];
  const run = (job, watcher) => {
    begun.push(job.place);
    return Promise.resolve(resultOf("vvvvvvvv", job, watcher));
  };
  const workers = [{ ready: Promise.resolve(true), run }];
  await new Dispatch(jobsOf("vvvvvvvv"), { isInterrupted: () => false }).run({ own: run, workers });
  expect(begun.toSorted()).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  expect(begun.indexOf(7)).toBeLessThan(7);
});

test("the progress adds up the runs, and Ctrl-C ends the series undecided", async () => {
  const shown: SeriesProgress[] = [];
  const watcher = { onSeries: (progress) => shown.push(progress), isInterrupted: () => shown.length === 2 };
  expect(await outcomeOf("vvvvv", 0, undefined, watcher)).toBe("vvu");
  expect(shown[1]).toEqual({ runs: 2, of: 5, faults: 4, virtualUs: 20 });
});
