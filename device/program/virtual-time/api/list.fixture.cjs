"use strict";
/** Prints the names of this Node that the table lacks, as JSON. */

const { builtinModules } = require("node:module");
const { classify } = require("./classify.cjs");
const { globals, modules } = require("./table.cjs");

/** @type {(owner: object, section: import("./table.cjs").Section, label: string) => string[]} */
const unknownIn = (owner, section, label) =>
  classify(owner, section).flatMap(({ kind, path }) => (kind === "unknown" ? `${label}.${path}` : []));

const ids = builtinModules.map((name) => name.replace("node:", "")).filter((id) => !id.startsWith("_"));
const ofModules = ids.flatMap((id) => {
  const section = modules[id];
  return section === undefined ? `node:${id}` : unknownIn(require(`node:${id}`), section, id);
});
console.log(JSON.stringify([...unknownIn(globalThis, globals, "globalThis"), ...ofModules]));
