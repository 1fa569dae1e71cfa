"use strict";
/**
 * Checks a later version of Node than Adrift was tested with. The preload replaces native functions that no release of Node has to
 * keep. If one is bypassed, the bench misses a flush or a connection, and blames a correct program.
 */

/** @import { UncheckedLine } from "../../protocol/lines.ts" */
const { mkdtempSync, realpathSync, rmSync } = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { trials } = require("./trials.cjs");

/** The major version on which `.ci/full` compares virtual time with plain Node. */
const testedMajor = 26;

/** Less than the time for which the bench waits for a start. */
const limitMs = 10_000;
/** More than the trials need. Each report of a file operation takes one too. */
const turnsMax = 1_000;

/**
 * @param {string} preload The file that this process has loaded, which may be a bundle.
 * @returns {string | null} Why this Node needs real time, as part of a sentence; `null` if it is tested, or passes the check.
 */
function findObstacle(preload) {
  if (Number.parseInt(process.versions.node, 10) === testedMajor) return null;
  const lines = linesByTrial(outputOfTrials(preload));
  const failed = Object.entries(trials).find(([name, { expected }]) => {
    const seen = lines.get(name)?.map(({ type, call }) => `${type} ${call}`) ?? [];
    return !expected.every((each) => seen.includes(each));
  });
  if (failed === undefined) return null;
  return (
    `the program runs in Node.js ${process.versions.node}, in which Adrift cannot follow ${failed[0]}. ` +
    `Virtual time is tested with Node.js ${testedMajor}`
  );
}

/**
 * @param {string} output
 * @returns {Map<string, (UncheckedLine & { call?: unknown })[]>} For each trial that has ended, what the bench would have received.
 */
function linesByTrial(output) {
  const byTrial = new Map();
  /** @type {UncheckedLine[]} */
  const lines = [];
  for (const [text] of output.matchAll(/\{.*\}$/gm)) {
    const { body, trial } = JSON.parse(text);
    if (trial === undefined) lines.push(body);
    else byTrial.set(trial, lines.splice(0));
  }
  return byTrial;
}

/**
 * Starts this Node with the preload and the user's options, and stands in for the bench. Empty if that is impossible.
 *
 * @param {string} preload
 */
function outputOfTrials(preload) {
  try {
    const folder = realpathSync.native(mkdtempSync(join(tmpdir(), "adrift-check-")));
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("ADRIFT_"));
    const network = { ADRIFT_NETWORK: "server", ADRIFT_NODE: "n0", ADRIFT_NODES: "n0" };
    const env = { ...Object.fromEntries(inherited), ...network, ADRIFT_DATA: folder, ADRIFT_WATCHED_DATA: folder };
    const args = ["--require", preload, join(__dirname, "main.cjs")];
    // This loads `node:net`, which a tested Node must not do before the timers are replaced.
    const { spawnSync } = require("node:child_process");
    const { stdout } = spawnSync(process.execPath, args, { env, input: turns(), encoding: "utf8", timeout: limitMs });
    rmSync(folder, { recursive: true, force: true });
    return stdout ?? "";
  } catch {
    return "";
  }
}

/** The bench's lines do not wait for the trials. So each one repeats the events of the only connection, which is the second socket. */
function turns() {
  const events = [
    { id: 2, kind: "connected" },
    { id: 2, kind: "data", base64: btoa("x") },
  ];
  /** @type {(turn: number) => string} */
  const lineOf = (turn) =>
    JSON.stringify({ src: "bench", dest: "n0", body: { type: "sockets", events }, at: 5 * turn });
  return Array.from({ length: turnsMax }, (_, turn) => `${lineOf(turn)}\n`).join("");
}

module.exports = { findObstacle };
