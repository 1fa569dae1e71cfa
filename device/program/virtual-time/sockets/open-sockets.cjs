"use strict";
/** The sockets that the bench knows of. It refers to each by an id. */

/** @import { SocketEvent } from "../../protocol/sockets.ts" */

/**
 * @typedef {object} OpenSocket
 * @property {(event: SocketEvent) => void} receive Takes an event of the bench, and schedules the program's reaction.
 * @property {boolean} keepsAlive Whether Node would keep the process running for it.
 */

/** @type {Map<number, OpenSocket>} This process numbers its sockets from 1. The bench gives accepted ones negative ids. */
const sockets = new Map();
let lastId = 0;

/**
 * @param {OpenSocket} socket
 * @param {number} [id] The id of an accepted connection.
 * @returns {number} Its id.
 */
function register(socket, id = ++lastId) {
  sockets.set(id, socket);
  return id;
}

/** @param {number} id */
function unregister(id) {
  sockets.delete(id);
}

/** @param {readonly SocketEvent[]} events Those of a socket that was closed meanwhile are dropped. */
function dispatch(events) {
  for (const event of events) sockets.get(event.id)?.receive(event);
}

/** Whether the program waits for the network. */
function hasLiveSockets() {
  for (const { keepsAlive } of sockets.values()) if (keepsAlive) return true;
  return false;
}

/** Whether the program has ever used the simulated network. */
function hasUsedSockets() {
  return lastId > 0;
}

module.exports = { dispatch, hasLiveSockets, hasUsedSockets, register, unregister };
