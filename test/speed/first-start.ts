/**
 * Measures the first `npm start` of this checkout beside that of another: `npm run speed:start -- OTHER_CHECKOUT`.
 * Deletes the caches of both before each round, unless `--warm` is given. Needs `script` from util-linux.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { launchBrowser } from "../browser.fixture.ts";

type Start = { readonly addressMs: number; readonly runningMs: number; readonly silenceMs: number };

const { values, positionals } = parseArgs({
  options: { rounds: { type: "string", default: "5" }, warm: { type: "boolean", default: false } },
  allowPositionals: true,
});
const startsByCheckout = new Map<string, Start[]>([".", ...positionals].map((path) => [resolve(path), []]));
const browser = await launchBrowser();
try {
  for (let round = 0; round < Number(values.rounds); round += 1) {
    for (const [checkout, starts] of startsByCheckout) {
      if (!values.warm) rmSync(join(checkout, "node_modules/.cache/adrift"), { recursive: true, force: true });
      starts.push(await measureStart(checkout));
    }
  }
} finally {
  await browser.close();
}
for (const [checkout, starts] of startsByCheckout) {
  console.log(checkout);
  console.log(`  address printed  ${summaryOf(starts.map(({ addressMs }) => addressMs))}`);
  console.log(`  page running     ${summaryOf(starts.map(({ runningMs }) => runningMs))}`);
  console.log(`  longest silence  ${summaryOf(starts.map(({ silenceMs }) => silenceMs))}`);
}

/** Runs `npm start` in a pseudo-terminal until the page shows the boards that its worker simulates. */
async function measureStart(cwd: string): Promise<Start> {
  const page = await browser.newPage();
  // Without a display, the command opens no browser of its own.
  const env = { ...process.env, DISPLAY: undefined, WAYLAND_DISPLAY: undefined };
  const beganMs = performance.now();
  const terminal = spawn("script", ["--quiet", "--command", "npm start", "/dev/null"], { cwd, env });
  const exited = once(terminal, "exit");
  let output = "";
  let printedMs = beganMs;
  let silenceMs = 0;
  try {
    for await (const chunk of terminal.stdout.iterator({ destroyOnReturn: false })) {
      silenceMs = Math.max(silenceMs, performance.now() - printedMs);
      printedMs = performance.now();
      output += chunk;
      const address = /The page is at (\S+) until/.exec(output)?.[1];
      if (address === undefined) continue;
      await page.goto(address);
      await page.locator(".tabletop .card").first().waitFor();
      return { addressMs: printedMs - beganMs, runningMs: performance.now() - beganMs, silenceMs };
    }
    throw new Error(`npm start in ${cwd} ended without a page:\n${output}`);
  } finally {
    await page.close();
    const ctrlC = "\x03";
    terminal.stdin.write(ctrlC);
    await exited;
  }
}

/** The median, with the lowest and the highest. */
function summaryOf(timesMs: readonly number[]): string {
  const seconds = timesMs.toSorted((a, b) => a - b).map((ms) => (ms / 1_000).toFixed(2));
  return `${seconds[seconds.length >> 1]} s (${seconds[0]} to ${seconds.at(-1)})`;
}
