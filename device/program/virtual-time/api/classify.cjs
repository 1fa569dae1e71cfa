"use strict";
/** Looks up the names that the running Node has in the table. */

/** @import { Section } from "./table.cjs" */

/**
 * @typedef {{ kind: "pure" | "simulated" | "local" | "unseeded" | "realTime" | "unknown", reason: string }} Class Only real time has a reason.
 * @typedef {Class & { owner: object, name: string, path: string }} Entry `path` leads to it from the module, or the global object.
 */

const ofEveryFunction = new Set(["arguments", "caller", "length", "name", "prototype"]);

/**
 * Classifies the properties of an object, and the members that the section lists. It reads no others, since getters may load modules.
 *
 * @param {object} owner
 * @param {Section} section
 * @returns {Entry[]}
 */
function classify(owner, section, prefix = "") {
  const classes = classesOf(section);
  const rest = classes.get("*") ?? { kind: "unknown", reason: "" };
  const entries = Object.getOwnPropertyNames(owner)
    .filter((name) => classes.has(name) || needsEntry(owner, name))
    .map((name) => {
      // A spread would add a millisecond to every start.
      const { kind, reason } = classes.get(name) ?? rest;
      return { kind, reason, owner, name, path: prefix + name };
    });
  const members = Object.entries(section.members ?? {}).flatMap(([path, ofMember]) => {
    // A flag may have removed it.
    const member = path.split(".").reduce((parent, name) => Object(parent)[name], owner);
    return member === undefined ? [] : classify(member, ofMember, `${path}.`);
  });
  return [...entries, ...members];
}

/** @type {(section: Section) => Map<string, Class>} */
function classesOf(section) {
  /** @type {Map<string, Class>} */
  const classes = new Map();
  /** @type {(names: string | undefined, value: Class) => void} */
  const add = (names, value) => {
    for (const name of names?.split(/\s+/) ?? []) classes.set(name, value);
  };
  for (const kind of /** @type {const} */ (["pure", "simulated", "local", "unseeded"]))
    add(section[kind], { kind, reason: "" });
  for (const [reason, names] of Object.entries(section.realTime ?? {})) add(names, { kind: "realTime", reason });
  return classes;
}

/** @type {(owner: object, name: string) => boolean} */
function needsEntry(owner, name) {
  if (name.startsWith("_") || name === "constructor") return false;
  if (typeof owner === "function" && ofEveryFunction.has(name)) return false;
  const { get, value } = Object.getOwnPropertyDescriptor(owner, name) ?? {};
  const isConstant = /^[A-Z]/.test(name) && get === undefined && Object(value) !== value;
  return !isConstant;
}

module.exports = { classify };
