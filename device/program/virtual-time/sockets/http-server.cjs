"use strict";
/** Recognizes Node's HTTP server, and puts the two things on virtual time for which it reads the real clock: the header `Date`, and slow requests. */

/** @import { HiddenFields, HttpConnections, HttpMessage, Method } from "../internals.ts" */
const { agenda } = require("../agenda.cjs");
const { intercept } = require("../intercept.cjs");

/** @type {WeakMap<object, number>} For each parser: when its connection opened, or its latest request began. */
const startsMs = new WeakMap();
let isInstalled = false;
let lastDate = { second: Number.NaN, text: "" };

/**
 * A server that is only for WebSockets has no handler for requests, or one that answers 426 Upgrade Required, as that of `ws` does.
 *
 * @param {object} handle That of a socket which begins to listen.
 */
function servesHttp(handle) {
  const server = propertyOf(handle, "owner_symbol");
  if (server === undefined || !("httpAllowHalfOpen" in server)) return false;
  const handlers = server.listeners("request");
  if (handlers.length === 0) return server.listenerCount("upgrade") === 0;
  return !handlers.every((handler) => String(handler).includes("STATUS_CODES[426]"));
}

/** @param {object} handle That of a connection which the program has just accepted. Has no effect unless it speaks HTTP. */
function adaptHttpServer(handle) {
  const socket = propertyOf(handle, "owner_symbol");
  if (socket?.parser === undefined || socket.parser === null) return;
  const { parser, server } = socket;
  if (!isInstalled) install(propertyOf(server, "http.server.connections"));
  const noteStart = () => void startsMs.set(parser, agenda.nowMs);
  noteStart();
  parser[parser.constructor.kOnMessageBegin] = noteStart;
}

/**
 * Runs only now, because loading `node:http` would slow down the start of every other program.
 *
 * @type {(connections: HttpConnections | undefined) => void}
 */
function install(connections) {
  isInstalled = true;
  intercept(
    /** @type {HttpMessage} */ (require("node:http").OutgoingMessage.prototype),
    "_storeHeader",
    storeHeaderWithDate,
  );
  if (connections === undefined) return;
  /** @type {HttpConnections} */
  const prototype = Object.getPrototypeOf(connections);
  intercept(prototype, "expired", (_original, [headersMs, requestMs], list) =>
    list.active().filter((parser) => {
      const waitedMs = agenda.nowMs - (startsMs.get(parser) ?? agenda.nowMs);
      const hasHeaders = parser.incoming?.complete === false;
      return (requestMs > 0 && waitedMs > requestMs) || (headersMs > 0 && !hasHeaders && waitedMs > headersMs);
    }),
  );
}

/** @type {(store: Method, args: unknown[], message: HttpMessage) => unknown} */
function storeHeaderWithDate(store, args, message) {
  if (!message.sendDate) return store(...args);
  message.sendDate = false;
  try {
    store(...args);
  } finally {
    message.sendDate = true;
  }
  // Node's own place for it is before the headers that it adds itself.
  const date = `\r\nDate: ${currentDate()}`;
  if (!/\r\ndate:/i.test(message._header))
    message._header = message._header.replace(/(?=\r\n(?:Connection: |\r\n$))/, date);
}

/** Like Node, formats it only once a second. */
function currentDate() {
  const second = Math.floor(Date.now() / 1_000);
  if (second !== lastDate.second) lastDate = { second, text: new Date(1_000 * second).toUTCString() };
  return lastDate.text;
}

/**
 * Node keeps its internal fields under symbols.
 *
 * @type {<Name extends keyof HiddenFields>(owner: object, name: Name) => HiddenFields[Name] | undefined}
 */
function propertyOf(owner, name) {
  const slot = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name);
  return slot && /** @type {Record<symbol, HiddenFields[typeof name]>} */ (owner)[slot];
}

module.exports = { adaptHttpServer, servesHttp };
