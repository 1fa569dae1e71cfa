/** Measures how long a learner waits for a failure after a save, beside one `adrift demo`. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Judge } from "../../controller/course/judge/judge.ts";
import type { Lab } from "../../controller/course/lab.ts";
import { findLab } from "../../controller/course/lab-folders.ts";
import { bundleOfLab } from "../../controller/course/script/bundle.ts";
import { LabSession } from "../../controller/course/session.ts";

/** Of each lab's wrong answers, so many are taken at even distances. */
const sampleSize = 7;

const judge = new Judge(true);
const demoMs = Math.min(measureDemo(), measureDemo());
console.log(`adrift demo: ${Math.round(demoMs)} ms`);
for (const lab of ["19", "21", "23"].map((number) => findLab(number))) {
  const names = readdirSync(join(lab.path, "wrong")).filter((name) => /\.(?:patch|ts)$/.test(name));
  const [fresh, repeated]: [number[], number[]] = [[], []];
  for (let at = 0; at < sampleSize; at += 1) {
    const session = sessionOf(lab, `wrong/${names[Math.floor((at * names.length) / sampleSize)]}`);
    fresh.push(await measureSave(session));
    repeated.push(await measureSave(session));
  }
  console.log(
    `lab ${lab.number}: with the same failure ${summaryOf(repeated)}; without an earlier one ${summaryOf(fresh)}`,
  );
}
judge.close();

function measureDemo(): number {
  const cwd = mkdtempSync(join(tmpdir(), "adrift-demo-"));
  const beganMs = performance.now();
  execFileSync(process.execPath, [resolve("bin/adrift.mjs"), "demo"], { cwd, stdio: "ignore" });
  const ms = performance.now() - beganMs;
  rmSync(cwd, { recursive: true });
  return ms;
}

function sessionOf(lab: Lab, name: string): LabSession {
  const bundle = () => bundleOfLab(lab, name);
  const progress = { isPassed: false, earlier: null };
  return new LabSession(lab, { source: "", progress, bundle, bundleExample: bundle }, judge);
}

async function measureSave(session: LabSession): Promise<number> {
  const beganMs = performance.now();
  let shownMs: number | null = null;
  await session.grade({
    onProgress: () => undefined,
    isCancelled: () => shownMs !== null,
    onEarlyFailure() {
      shownMs = performance.now();
    },
  });
  return (shownMs ?? performance.now()) - beganMs;
}

function summaryOf(timesMs: readonly number[]): string {
  const ratios = timesMs.toSorted((a, b) => a - b).map((ms) => (ms / demoMs).toFixed(2));
  return `${ratios[ratios.length >> 1]} demos (at most ${ratios.at(-1)})`;
}
