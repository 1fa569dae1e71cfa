/** What the services share. It is correct under all faults, so that each bug is in its own file. */

import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";

export const isRepaired = process.argv.includes("repaired");
export const { ADRIFT_NODE: node, ADRIFT_DATA: data, PORT: port } = process.env;
export const peers = process.env.ADRIFT_PEERS.split(",").filter(Boolean);

/** A service with a primary always has the same one. */
export const primaryHost = "n0";
export const primary = `${primaryHost}:${port}`;
export const isPrimary = node === primaryHost;

/** Serves JSON. `handle` maps `{ method, path, body }` to `{ status, body }`. If it throws, the status is 500. */
export function serve(handle) {
  const server = http.createServer(async (request, response) => {
    const { method, url: path } = request;
    try {
      const { status, body } = await handle({ method, path, body: await bodyOf(request) });
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    } catch (error) {
      console.error(`${method} ${path} failed: ${error.message}`);
      response.writeHead(500).end();
    }
  });
  return server.listen(port, () => console.log(`listening on port ${port}`));
}

/** Sends a request to another node, and returns `{ status, body }`. Throws after a timeout, and for a status from 500 on. */
export async function ask(address, { method, path, body }, timeoutMs = 800) {
  const request = http.request(`http://${address}${path}`, { method, signal: AbortSignal.timeout(timeoutMs) });
  // A later error also fails the reading of the body.
  request.on("error", () => {});
  const [response] = await once(request.end(JSON.stringify(body)), "response");
  const answer = { status: response.statusCode, body: await bodyOf(response) };
  if (answer.status >= 500) throw new Error(`${address} responded with ${answer.status}`);
  return answer;
}

async function bodyOf(message) {
  const json = await text(message);
  return json === "" ? undefined : JSON.parse(json);
}

/** A message on a TCP stream, or a record in a file. */
export const lineOf = (value) => `${JSON.stringify(value)}\n`;

/** Calls `onMessage` for each whole line that arrives, and logs the socket's errors. */
export function readMessages(socket, onMessage) {
  let rest = "";
  socket.on("error", (error) => console.error(`connection failed: ${error.message}`));
  return socket.setEncoding("utf8").on("data", (chunk) => {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop();
    for (const line of lines) onMessage(JSON.parse(line));
  });
}

/** Opens the node's log, and calls `apply` for each old and new record. `append` flushes, and `write` does not. */
export function openLog(apply) {
  const file = fs.openSync(`${data}/log`, "a+");
  // A power cut can leave a part of a line, or zeros. No record from there on was flushed.
  const [whole = ""] = /^[^\0]*\n/.exec(fs.readFileSync(file, "utf8")) ?? [];
  fs.ftruncateSync(file, Buffer.byteLength(whole));
  fs.fsyncSync(file);

  const records = [];
  const add = (record) => {
    records.push(record);
    apply(record);
  };
  for (const line of whole.split("\n").slice(0, -1)) add(JSON.parse(line));
  console.log(`recovered ${records.length} records`);

  function store(batch, mustFlush) {
    if (batch.length === 0) return;
    appendWhole(file, batch.map(lineOf).join(""));
    if (mustFlush) fs.fsyncSync(file);
    for (const record of batch) add(record);
  }
  return { file, records, append: (batch) => store(batch, true), write: (batch) => store(batch, false) };
}

/** Appends all of `lines`, or throws and leaves none of it, as on a full disk. */
export function appendWhole(file, lines) {
  const { size } = fs.fstatSync(file);
  try {
    fs.appendFileSync(file, lines);
  } catch (error) {
    fs.ftruncateSync(file, size);
    fs.fsyncSync(file);
    throw error;
  }
}

/** A durable store for `PUT` and `GET`: a log of `[path, value]`, with the latest values and a handler for `serve`. */
export function openStore() {
  const values = new Map();
  const log = openLog(([path, value]) => values.set(path, value));
  function handle({ method, path, body }) {
    if (method === "GET") return valueResponse(values.get(path));
    log.append([[path, body.value]]);
    return { status: 204 };
  }
  return { ...log, values, handle };
}

export const valueResponse = (value = null) => ({ status: 200, body: { value } });

/** Serves a replica that keeps its records in memory, and so starts empty. It passes writes on to the primary. */
export function serveReplica() {
  const values = new Map();
  serve((request) => (request.method === "GET" ? valueResponse(values.get(request.path)) : ask(primary, request)));
  const replica = {
    /** How many records it has applied. */
    length: 0,
    apply(records) {
      for (const [path, value] of records) values.set(path, value);
      replica.length += records.length;
    },
  };
  return replica;
}

/** Runs `task` for ever, with a pause after each attempt, and logs its errors. */
export function repeat(name, pauseMs, task) {
  setTimeout(async () => {
    try {
      await task();
    } catch (error) {
      console.error(`${name} failed: ${error.message}`);
    }
    repeat(name, pauseMs, task);
  }, pauseMs);
}

/** Flushes a file or a directory. */
export function flush(path) {
  const file = fs.openSync(path, "r");
  try {
    fs.fsyncSync(file);
  } finally {
    fs.closeSync(file);
  }
}
