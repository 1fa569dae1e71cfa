"use strict";
/** Small uses of Node's library, each with the lines that the bench must receive. */

const { once } = require("node:events");
const fs = require("node:fs");
const { promisify } = require("node:util");
const { defined } = require("../defined.cjs");

/** @typedef {{ expected: string[], run(path: string): unknown }} Trial `expected` has the type and the call of each line. */

/** @type {(run: Trial["run"]) => Trial} */
const write = (run) => ({ expected: ["file open", "file write"], run });
/** @type {(run: Trial["run"]) => Trial} */
const flush = (run) => ({ expected: ["file flush"], run });
/** @type {(move: (from: string, to: string) => unknown) => Trial} */
const rename = (move) => ({
  expected: ["file rename"],
  run: (path) => {
    fs.writeFileSync(path, "");
    return move(path, `${path}.new`);
  },
});

/** @type {(path: string) => number} */
const open = (path) => fs.openSync(path, "w");

/** @type {(use: (handle: fs.promises.FileHandle) => Promise<unknown>) => Trial["run"]} */
const withHandle = (use) => async (path) => {
  const handle = await fs.promises.open(path, "w");
  await use(handle);
  await handle.close();
};

/** @type {import("node:net").Socket | undefined} Set by the first trial. */
let connection;

/** @type {(run: (socket: import("node:net").Socket) => unknown) => Trial} */
const send = (run) => ({ expected: ["socket write"], run: () => run(defined(connection)) });

/** Connects to a port of this process, so that a socket which is not simulated reaches no other program. */
async function connect() {
  // The preload loads this file too, and must replace the timers before `node:net` is loaded.
  const net = require("node:net");
  const server = net.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  // If the sockets are real, this ends the trials.
  server.on("connection", () => process.exit(1));
  connection = net.connect(port, "127.0.0.1");
  await once(connection, "data");
}

/** @type {Record<string, Trial>} By a name that fits into a sentence. */
const trials = {
  "a TCP connection": { expected: ["socket listen", "socket connect", "socket read"], run: connect },
  "a string that is written to a socket": send((socket) => socket.write("x")),
  "a buffer that is written to a socket": send((socket) => socket.write(Buffer.from("x"))),
  "a corked write to a socket": send((socket) => {
    socket.cork();
    for (const text of ["x", "y"]) socket.write(text, "latin1");
    socket.uncork();
  }),
  "fs.writeSync": write((path) => fs.writeSync(open(path), "x")),
  "fs.write": write((path) => promisify(fs.write)(open(path), Buffer.from("x"))),
  "FileHandle.write": write(withHandle((handle) => handle.write("x"))),
  "fs.writeFileSync": write((path) => fs.writeFileSync(path, "x")),
  "fs.writeFile": write((path) => promisify(fs.writeFile)(path, "x")),
  "fs.promises.writeFile": write((path) => fs.promises.writeFile(path, "x")),
  "fs.appendFileSync": write((path) => fs.appendFileSync(path, "x")),
  "fs.appendFile": write((path) => promisify(fs.appendFile)(path, "x")),
  "fs.promises.appendFile": write((path) => fs.promises.appendFile(path, "x")),
  "fs.createWriteStream": write((path) => once(fs.createWriteStream(path).end("x"), "close")),
  "fs.fsyncSync": flush((path) => fs.fsyncSync(open(path))),
  "fs.fsync": flush((path) => promisify(fs.fsync)(open(path))),
  "FileHandle.sync": flush(withHandle((handle) => handle.sync())),
  "fs.fdatasyncSync": flush((path) => fs.fdatasyncSync(open(path))),
  "fs.fdatasync": flush((path) => promisify(fs.fdatasync)(open(path))),
  "FileHandle.datasync": flush(withHandle((handle) => handle.datasync())),
  "the flush of fs.writeFileSync": flush((path) => fs.writeFileSync(path, "x", { flush: true })),
  "the flush of fs.writeFile": flush((path) => promisify(fs.writeFile)(path, "x", { flush: true })),
  "the flush of fs.promises.writeFile": flush((path) => fs.promises.writeFile(path, "x", { flush: true })),
  "fs.renameSync": rename((from, to) => fs.renameSync(from, to)),
  "fs.rename": rename((from, to) => promisify(fs.rename)(from, to)),
  "fs.promises.rename": rename((from, to) => fs.promises.rename(from, to)),
};

module.exports = { trials };
