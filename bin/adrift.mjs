#!/usr/bin/env node
// Even Node 12 must be able to print the refusal below. So this file has no top-level await and no newer syntax.

if (Number.parseInt(process.versions.node, 10) >= 26) {
  process.once("beforeExit", reportDeadlock);
  void start().then(() => process.off("beforeExit", reportDeadlock));
} else {
  const advice =
    "SUDO_USER" in process.env
      ? 'sudo does not use your own Node. Put this before the command instead: sudo env "PATH=$PATH"'
      : "Install Node 26 from https://nodejs.org.";
  process.stderr.write(`Adrift needs Node 26 or later, but ${process.execPath} is ${process.version}.\n${advice}\n`);
  process.exitCode = 64;
}

/** A checkout runs from its TypeScript, with no build step; the published package brings JavaScript. */
async function start() {
  const source = new URL("../controller/cli/main.ts", import.meta.url);
  if (process.getBuiltinModule("node:fs").existsSync(source)) {
    const { importSource } = await import("../controller/base/compile.mjs");
    await importSource(source, showProgress);
  } else {
    await import("../dist/controller/cli/main.js");
  }
}

/**
 * Shows a long compilation in a terminal, as for the first command in a checkout.
 *
 * @param {number} done
 * @param {number} total
 */
function showProgress(done, total) {
  if (!process.stderr.isTTY || total < 100) return;
  if (done < total) process.stderr.write(`Compiling sources: ${done} of ${total}\r`);
  else process.stderr.clearLine(0);
}

/** Node would end with the status that means "valid". */
function reportDeadlock() {
  process.stderr.write("The command waits for something that can no longer happen. This is a bug in Adrift.\n");
  process.exit(70);
}
