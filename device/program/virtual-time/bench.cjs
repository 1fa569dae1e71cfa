"use strict";
/** The lines to and from the bench. Reading blocks the process, so the program cannot act between two turns. */

/** @import { BenchLine, TurnTimes, Wake } from "../protocol/lines.ts" */
/** @import { SocketEvent } from "../protocol/sockets.ts" */
const { readSync, writeSync } = require("node:fs");
const { StringDecoder } = require("node:string_decoder");
const { takeCalls } = require("./sockets/socket-calls.cjs");

const decoder = new StringDecoder();
const chunk = Buffer.alloc(64 << 10);
const { wait: realWait } = Atomics;
const neverNotified = new Int32Array(new SharedArrayBuffer(4));

/** An exported function has a descriptor for messages, and keeps standard output for itself. */
const output = Number(process.env["ADRIFT_OUTPUT"] ?? 1);

/** A server logs to standard output, which is the only descriptor that launchers pass on. So this marks the bench's lines. */
const mark = process.env["ADRIFT_NETWORK"] === "server" ? "\0adrift\0" : "";

/** The lines from `post` that are not written yet. The bench acts on them only at the end of a turn. */
let unsent = "";
let postedLength = 0;
/** Input after the last complete line. */
let rest = "";
/** @type {string | null} The line of the first turn, between `awaitStart` and `receive`. */
let firstLine = null;
/** Empty until the first line. */
let nodeId = "";
/** From the latest line. */
let skewMs = 0;
/** @type {number | undefined} From the first line. */
let firstSkewMs;

/** @param {BenchLine} body */
function send(body) {
  // The bench accepts calls only within a turn.
  if (nodeId !== "") for (const call of takeCalls()) unsent += lineOf({ type: "socket", ...call });
  unsent += lineOf(body);
  flush();
}

/** @param {BenchLine} body */
function lineOf(body) {
  return `${mark}${JSON.stringify({ src: nodeId, dest: "bench", body })}\n`;
}

/** @param {string} line A message of an exported function. It leaves with the next line for the bench, in one write. */
function post(line) {
  unsent += line;
  postedLength += line.length;
  if (unsent.length > chunk.length) flush();
}

function flush() {
  const bytes = Buffer.from(unsent);
  unsent = "";
  for (let written = 0; written < bytes.length;) {
    const length = blocking(() => writeSync(output, bytes, written));
    if (length === 0) return;
    written += length;
  }
}

/** @returns {number} Grows with each message of the program. */
function outputSize() {
  return output === 1 ? process.stdout.bytesWritten : postedLength;
}

/**
 * Asks the bench to kill this process, and to start the test again in real time.
 *
 * @param {string} activity Continues "the program".
 */
function requestRealTime(activity) {
  send({ type: "turns", obstacle: `the program ${activity}` });
}

/**
 * The same, but blocks until then, so that the activity does not begin without the guards of real time.
 *
 * @param {string} activity
 */
function awaitRealTime(activity) {
  requestRealTime(activity);
  for (;;) readLine();
}

/**
 * Like `requestRealTime`, for a socket that is not simulated.
 *
 * @param {string} [how] Continues "the program uses the network".
 */
function requestRealNetwork(how) {
  const obstacle = `the program uses the network${how === undefined ? "" : ` ${how}`}`;
  send({ type: "turns", obstacle, usesNetwork: true });
}

/** Blocks until the bench kills this process, to start the test again under the kernel's guard. */
function requestKernelGuard() {
  send({ type: "turns", obstacle: "the program runs native code", needsGuard: true });
  for (;;) readLine();
}

/**
 * Waits for the next turn. Ends the process if the bench has ended.
 *
 * @returns {{ atMs: number, line: string | null, isRequest: boolean, socketEvents: readonly SocketEvent[] }} The line
 *   for the program, unless it is the bench's own, and whether a client sent it. `init` is no request.
 */
function receive() {
  const line = firstLine ?? readLine();
  firstLine = null;
  /** @type {TurnTimes & { src: string, dest: string, body?: Wake }} */
  const { at, skew = 0, src, dest, body } = JSON.parse(line);
  nodeId = dest;
  skewMs = skew;
  firstSkewMs ??= skew;
  // The line is not printed anew, which would round its large numbers. The bench writes `at` last.
  return {
    atMs: at,
    isRequest: /^c[1-9]/.test(src),
    socketEvents: (src === "bench" && body?.events) || [],
    line: src === "bench" ? null : line.replace(/(,"skew":[-\d.]+)?,"at":[\d.]+}\n$/, "}\n"),
  };
}

/** Blocks until the bench has begun the first turn. Before that, it may kill the process at any real moment. */
function awaitStart() {
  if (nodeId === "") firstLine ??= readLine();
}

/** Whether `awaitStart` has taken a line that the program has not received. */
function holdsLine() {
  return firstLine !== null;
}

/**
 * Sends a report, and blocks until the bench lets the process continue. It may kill it instead.
 *
 * @param {BenchLine} body
 */
function ask(body) {
  awaitStart();
  send(body);
  readLine();
}

function readLine() {
  while (!rest.includes("\n")) {
    const length = blocking(() => readSync(0, chunk));
    if (length === 0) process.exit(0);
    rest += decoder.write(chunk.subarray(0, length));
  }
  const line = rest.slice(0, rest.indexOf("\n") + 1);
  rest = rest.slice(line.length);
  return line;
}

/** @returns {number} How far a fault has set the wall clock ahead. */
function clockSkewMs() {
  return skewMs;
}

/** @returns {number} How far the wall clock was ahead when this process started. */
function startSkewMs() {
  return firstSkewMs ?? 0;
}

/** @type {(transfer: () => number) => number} Retries, because a launcher that shares the pipe may have made it non-blocking. */
function blocking(transfer) {
  for (;;) {
    try {
      return transfer();
    } catch (error) {
      const { code } = /** @type {NodeJS.ErrnoException} */ (error);
      // Windows reports the end of a pipe as an error.
      if (code === "EOF") return 0;
      if (code !== "EAGAIN" && code !== "EINTR") throw error;
      realWait(neverNotified, 0, 0, 0.1);
    }
  }
}

module.exports = {
  ask,
  awaitRealTime,
  awaitStart,
  clockSkewMs,
  holdsLine,
  outputSize,
  post,
  receive,
  requestKernelGuard,
  requestRealNetwork,
  requestRealTime,
  send,
  startSkewMs,
};
