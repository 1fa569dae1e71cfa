#!/usr/bin/env node
// Even Node 12 must be able to print the refusal below. So this file has no top-level await and no newer syntax.

if (Number.parseInt(process.versions.node, 10) >= 26) {
  process.once("beforeExit", reportDeadlock);
  start().then(() => process.off("beforeExit", reportDeadlock), reportFailure);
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
    const { importSource } = await import("../controller/base/import-source.mjs");
    await importSource(source);
  } else {
    await import("../dist/controller/cli/main.js");
  }
}

/**
 * Reports a module that does not load, as after an edit. Node would end with the status that means "invalid".
 *
 * @param {Error} error
 */
function reportFailure(error) {
  process.stderr.write(`${error.stack}\n`);
  process.exit(70);
}

/** Node would end with the status that means "valid". */
function reportDeadlock() {
  process.stderr.write("The command waits for something that can no longer happen. This is a bug in Adrift.\n");
  process.exit(70);
}
