"use strict";
/** The process that runs the trials, and prints a line at the end of each. */

const { writeSync } = require("node:fs");
const { join } = require("node:path");
const { setTimeout: sleep } = require("node:timers/promises");
const { defined } = require("../defined.cjs");
const { trials } = require("./trials.cjs");

async function main() {
  for (const [at, [trial, { run }]] of Object.entries(trials).entries()) {
    await run(join(defined(process.env["ADRIFT_DATA"]), String(at)));
    // Calls on sockets leave at the end of a turn.
    await sleep(1);
    writeSync(1, `${JSON.stringify({ trial })}\n`);
  }
  process.exit(0);
}

void main();
