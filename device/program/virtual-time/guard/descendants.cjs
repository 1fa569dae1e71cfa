"use strict";
/** Passes the preload on to worker threads and child processes, even if the program gives them an environment of their own. */

const { ChildProcess } = require("node:child_process");
const threads = require("node:worker_threads");
const { layout } = require("../disk/layout.cjs");
const { intercept, nativeBinding } = require("../intercept.cjs");
const { withTestPaths } = require("./permissions.cjs");

/** Taken before the program can change them. */
const { ADRIFT_GUARD, ADRIFT_FILES, NODE_OPTIONS: ownOptions } = process.env;

/** @param {string} preload The path of its file. */
function guardDescendants(preload) {
  /** @type {(given: NodeJS.ProcessEnv) => NodeJS.ProcessEnv} */
  const completed = (given) => {
    const { NODE_OPTIONS: options = "" } = given;
    const quoted = JSON.stringify(preload);
    // The options of this process may name the preload by another path, as that in the node's copy of the project.
    const hasPreload = options.includes(quoted) || options.includes(ownOptions || quoted);
    if (hasPreload && given["ADRIFT_GUARD"] === ADRIFT_GUARD) return given;
    const own = { ADRIFT_GUARD, ADRIFT_REAL_TIME: "1", NODE_OPTIONS: `--require ${quoted} ${options}`.trim() };
    return { ...given, ...own, ...(ADRIFT_FILES !== undefined && { ADRIFT_FILES }) };
  };
  /** @type {(spawn: (options: object) => unknown, args: [{ args?: string[], envPairs?: string[] }]) => unknown} */
  const spawnGuarded = (spawn, [options]) => {
    const pairs = options.envPairs?.map((pair) => /^(.[^=]*)=(.*)$/s.exec(pair)?.slice(1) ?? [pair, ""]);
    const environment = completed(pairs === undefined ? process.env : Object.fromEntries(pairs));
    const flags = { args: options.args ?? [], options: environment["NODE_OPTIONS"] ?? "" };
    const { args, options: NODE_OPTIONS } = layout === null ? flags : withTestPaths(flags, preload, layout);
    const envPairs = Object.entries({ ...environment, NODE_OPTIONS }).map((pair) => pair.join("="));
    return spawn(Object.assign(options, { envPairs }, options.args && { args }));
  };
  intercept(ChildProcess.prototype, "spawn", spawnGuarded);
  intercept(nativeBinding("spawn_sync") ?? {}, "spawn", spawnGuarded);
  threads.Worker = new Proxy(threads.Worker, {
    construct(Worker, [file, options = {}], subclass) {
      const given = options.env === threads.SHARE_ENV ? process.env : (options.env ?? process.env);
      const env = completed(given);
      return Reflect.construct(Worker, [file, env === given ? options : { ...options, env }], subclass);
    },
  });
}

module.exports = { guardDescendants };
