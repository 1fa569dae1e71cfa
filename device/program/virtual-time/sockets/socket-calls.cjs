"use strict";
/** The calls on sockets that wait for the next line to the bench. All that a turn writes to a socket leaves together. */

/** @import { SocketCall } from "../../protocol/sockets.ts" */

/** @type {(SocketCall | { id: number, chunks: Buffer[] })[]} In order. One with `chunks` is a write that may still grow. */
let calls = [];
/** @type {Map<number, Buffer[]>} By socket: the bytes of its write among these calls. */
const openWrites = new Map();
/** @type {Map<number, { call: "read", id: number, bytes: number }>} By socket: its read among these calls, which may still grow. */
const openReads = new Map();

/** @param {SocketCall} call */
function callSocket(call) {
  calls.push(call);
}

/**
 * @param {number} id
 * @param {Buffer} bytes Are copied, since the program may reuse them.
 */
function writeSocket(id, bytes) {
  const chunks = openWrites.get(id) ?? [];
  if (!openWrites.has(id)) {
    openWrites.set(id, chunks);
    calls.push({ id, chunks });
  }
  chunks.push(Buffer.from(bytes));
}

/** @type {(id: number, bytes: number) => void} */
function readSocket(id, bytes) {
  const read = openReads.get(id) ?? { call: "read", id, bytes: 0 };
  if (!openReads.has(id)) {
    openReads.set(id, read);
    calls.push(read);
  }
  read.bytes += bytes;
}

/** @returns {SocketCall[]} The calls as the bench expects them. */
function takeCalls() {
  /** @type {SocketCall[]} */
  const taken = calls.map((call) =>
    "chunks" in call ? { call: "write", id: call.id, base64: Buffer.concat(call.chunks).toString("base64") } : call,
  );
  calls = [];
  openWrites.clear();
  openReads.clear();
  return taken;
}

module.exports = { callSocket, readSocket, takeCalls, writeSocket };
