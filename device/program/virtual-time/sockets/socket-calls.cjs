"use strict";
/** The calls on sockets that wait for the next line to the bench. All that a turn writes to a socket leaves together. */

/** @type {object[]} In order. */
let calls = [];
/** @type {Map<number, Buffer[]>} By socket: the bytes of its write among these calls. */
const openWrites = new Map();

/** @param {{ call: string, id: number }} call */
function callSocket(call) {
  calls.push(call);
}

/**
 * @param {number} id
 * @param {Buffer} bytes Are copied, since the program may reuse them.
 */
function writeSocket(id, bytes) {
  if (!openWrites.has(id)) {
    openWrites.set(id, []);
    calls.push({ call: "write", id, chunks: openWrites.get(id) });
  }
  openWrites.get(id).push(Buffer.from(bytes));
}

/** @returns {object[]} The calls as the bench expects them. */
function takeCalls() {
  const taken = calls.map(({ chunks, ...call }) =>
    chunks === undefined ? call : { ...call, base64: Buffer.concat(chunks).toString("base64") },
  );
  calls = [];
  openWrites.clear();
  return taken;
}

module.exports = { callSocket, takeCalls, writeSocket };
