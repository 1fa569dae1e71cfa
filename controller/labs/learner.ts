/** Runs a learner's script, and finds the lines of its source. */

import { messageOf } from "../../device/errors.ts";
import type { Json } from "../../device/json.ts";
import { copyOf } from "../../device/node/copy.ts";
import * as nodeInterface from "../../device/node/index.ts";
import { createPlaceFinder, placeOfError, scriptName } from "./places.ts";
import { printed } from "./printed.ts";

/** A script made of the learner's file. */
export type Bundle = {
  readonly code: string;
  /** The source map, as JSON. */
  readonly map: string;
};

/** A mistake that prevents the code from running. */
export type Mistake = {
  readonly problem: string;
  /** Example: `tell.ts:12`. */
  readonly place: string | null;
};

/** The learner's code. */
export type Learner = {
  readonly exports: Readonly<Record<string, unknown>>;
  /**
   * The learner's line that runs now, or that threw `error`, such as `tell.ts:12`; `null` if there is none. It takes a
   * thousand times as long as a call, so only runs that are shown use it.
   */
  lineOf(error?: unknown): string | null;
  /** What the code prints, since this was last emptied. */
  readonly prints: string[];
  /** What `Math.random` returns. `null`: the code must not use it. */
  random: (() => number) | null;
};

/** A mistake in the learner's code that Adrift has found. */
export class LearnerMistake extends Error {
  override readonly name = "Mistake";
}

const printsMax = 20;

/** Called by this name, it sees global variables only. A browser has no other way to run text with the lines of its errors. */
// biome-ignore lint/security/noGlobalEval: running the learner's text is the purpose, in a process or worker of its own.
const evaluate = eval;

/** Loads a script, which has the name `url` in stack traces and debuggers. Throws what the script throws. */
export function loadLearner({ code, map }: Bundle, url = scriptName): Learner {
  const prints: string[] = [];
  const print = (...values: readonly unknown[]) => {
    if (prints.length < printsMax) prints.push(printed(values));
  };
  const random = () => (learner.random ?? missingRandom)();
  const globals = {
    ...missingGlobals,
    Math: Object.create(Math, { random: { value: random } }),
    console: { log: print, info: print, warn: print, error: print, debug: print },
  };
  // Two functions, so that the script can declare the same names. The first line of a bundle has no learner's code.
  const script = evaluate(
    `(function (${Object.keys(globals)}) { return function (module, exports, require) {${code}\n}; })\n//# sourceURL=${url}`,
  )(...Object.values(globals));
  const module: { exports: Record<string, unknown> } = { exports: {} };
  const placeAt = createPlaceFinder(map);
  const learner: Learner = {
    get exports() {
      return module.exports;
    },
    prints,
    random: null,
    lineOf: (error = new Error("here")) => placeOfError(error, placeAt),
  };
  script(module, module.exports, importPackage);
  return learner;
}

/** Copies a value as the wire and the disk do, so that the learner's machines and nodes share no memory. */
export function copyFromLearner(value: unknown, name: string): Json {
  try {
    return copyOf(value, name);
  } catch (error) {
    throw new LearnerMistake(messageOf(error));
  }
}

/** A function that the learner exports. */
export function functionOf<Expected>({ exports }: Learner, name: string): Expected {
  const given = exports[name];
  if (typeof given === "function") return given as Expected;
  const beginning = name === "default" ? "export default function" : `export function ${name}`;
  throw new LearnerMistake(`A function is missing in the file. It begins with "${beginning}".`);
}

function importPackage(name: string): unknown {
  if (name === "adrift-raft/node") return nodeInterface;
  throw new Error(
    `"${name}" cannot be imported: this program runs in the simulator, which has no files and no network.`,
  );
}

function missing(name: string, advice: string): () => never {
  return () => {
    throw new Error(`${name} is not available in the simulator. ${advice}`);
  };
}

const useAfter = "Use after(ms, then) of the node: only then can a run be repeated.";
const useTurns = "A node acts when a message arrives or a timer of after(ms, then) ends.";
const useNowMs = "Use nowMs of the node: only then can a run be repeated.";

/** What would make runs unrepeatable, or would never happen in virtual time. */
const missingGlobals = {
  setTimeout: missing("setTimeout", useAfter),
  setInterval: missing("setInterval", useAfter),
  setImmediate: missing("setImmediate", useAfter),
  queueMicrotask: missing("queueMicrotask", useTurns),
  fetch: missing("fetch", "Use send(to, message) of the node."),
  // A function, so that `new Date()` is also explained.
  Date: Object.assign(
    function date() {
      missing("Date", useNowMs)();
    },
    { now: missing("Date.now", useNowMs) },
  ),
  performance: { now: missing("performance.now", useNowMs) },
};

const missingRandom = missing("Math.random", "Use random() of the node: only then can a run be repeated.");
