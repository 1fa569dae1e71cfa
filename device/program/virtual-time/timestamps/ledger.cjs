"use strict";
/**
 * The virtual timestamps of a node's files, in a file that survives its crashes. Each is stored with the real timestamp that it
 * replaces. So it no longer applies after a change that the preload has not seen: by SQLite, another process or a power cut.
 */

/** @import { StatValues } from "../internals.ts" */
const { openSync, readFileSync, writeSync } = require("node:fs");

/** Where each timestamp begins in Node's array for `stat`, as seconds and nanoseconds. */
const offsets = { atime: 10, mtime: 12, ctime: 14, birthtime: 16 };
const deviceOffset = 0;
const inodeOffset = 7;

/** @typedef {keyof typeof offsets} Field */
/** @typedef {[key: string, realMs: number, virtualMs: number | null]} Entry */

class Ledger {
  /** The real time at which the node was first started. */
  beganMs = Number(process.env["ADRIFT_REAL_START"] ?? Date.now() - 1_000 * process.uptime());
  /** @type {Map<string, Entry>} */
  #entries = new Map();
  /** @type {number | null} `null` if entries are not stored, as in a probe. */
  #descriptor = null;

  constructor() {
    const path = process.env["ADRIFT_TIMESTAMPS"];
    if (path === undefined) return;
    try {
      // The bench would take a file that is open for reading and writing for a database of the program.
      this.#descriptor = openSync(path, "a");
      // A kill may have cut the last line short. The next entry begins with a line break too.
      for (const line of readFileSync(path, "utf8").match(/^\[.*\]$/gm) ?? []) this.#add(JSON.parse(line));
    } catch {
      // A confined program may lack access. Its files' timestamps are then unknown after a restart.
      this.#descriptor = null;
    }
  }

  get isEmpty() {
    return this.#entries.size === 0;
  }

  /** @type {(values: StatValues, field: string) => number | null} `null` if it is unknown. */
  find(values, field) {
    const entry = this.#entries.get(keyOf(values, field));
    return entry?.[1] === realMsAt(values, offsets[/** @type {Field} */ (field)]) ? entry[2] : null;
  }

  /**
   * @param {StatValues} values The real ones, after the change.
   * @param {Field[]} fields
   * @param {(realMs: number) => number | null} virtualOf
   */
  set(values, fields, virtualOf) {
    let lines = "";
    for (const field of fields) {
      const realMs = realMsAt(values, offsets[field]);
      /** @type {Entry} */
      const entry = [keyOf(values, field), realMs, virtualOf(realMs)];
      this.#add(entry);
      lines += `\n${JSON.stringify(entry)}`;
    }
    if (this.#descriptor !== null) writeSync(this.#descriptor, lines);
  }

  /** @param {Entry} entry */
  #add(entry) {
    this.#entries.set(entry[0], entry);
  }
}

/** The ledger of this node. This file must be loaded before the clocks and the file operations are replaced. */
const ledger = new Ledger();

/** @type {(values: StatValues, offset: number) => number} */
function realMsAt(values, offset) {
  return Number(values[offset]) * 1_000 + Number(values[offset + 1]) / 1e6;
}

/** @type {(values: StatValues, field: string) => string} */
function keyOf(values, field) {
  return `${Number(values[deviceOffset])} ${Number(values[inodeOffset])} ${field}`;
}

module.exports = { ledger, offsets, realMsAt };
