/**
 * Gateways pipeline requests to the primary over one TCP connection, and match the replies by their order.
 * Bug: a request that times out leaves the queue. After a pause or a partition, its late reply goes to the next request.
 */

import net from "node:net";
import { isPrimary, isRepaired, lineOf, openStore, primaryHost, readMessages, serve } from "../kit.mjs";

const pipelinePort = 9000;

function lead() {
  const store = openStore();
  const replyTo = (request) => {
    try {
      return store.handle(request);
    } catch (error) {
      console.error(`${request.method} ${request.path} failed: ${error.message}`);
      return { status: 500 };
    }
  };
  const pipelines = net.createServer((socket) =>
    readMessages(socket, (request) => socket.write(lineOf(replyTo(request)))),
  );
  pipelines.listen(pipelinePort);
  serve(replyTo);
}

/** The connection to the primary, with the callbacks of its unanswered requests. `null` after it has closed. */
let pipeline = null;

function connect() {
  const waiting = [];
  const socket = net.connect(pipelinePort, primaryHost, () => console.log("connected to the primary"));
  readMessages(socket, (reply) => waiting.shift()?.(reply)).on("close", () => {
    pipeline = null;
    for (const respond of waiting) respond({ status: 502 });
  });
  return { socket, waiting };
}

function forward(request) {
  pipeline ??= connect();
  const { socket, waiting } = pipeline;
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      console.error(`${request.method} ${request.path} timed out`);
      if (!isRepaired) waiting.splice(waiting.indexOf(respond), 1);
      resolve({ status: 504 });
    }, 500);
    function respond(reply) {
      clearTimeout(timer);
      resolve(reply);
    }
    waiting.push(respond);
    socket.write(lineOf(request));
  });
}

if (isPrimary) lead();
else serve(forward);
