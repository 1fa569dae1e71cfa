/** Runs a learner's script, and finds the lines of its source. */

import { messageOf } from "../../../device/errors.ts";
import type { Json } from "../../../device/json.ts";
import { copyOf } from "../../../device/node/copy.ts";
import * as nodeInterface from "../../../device/node/index.ts";
import { Misuse } from "../../../device/node/turns.ts";
import { createRandom, type Random } from "../../../device/random.ts";
import { AbsentFields, type Reading } from "../diagnosis/absent-fields.ts";
import { Journal, type Step } from "../diagnosis/journal.ts";
import { checkSecondsMax, Limits, loopGuard } from "../diagnosis/limits.ts";
import { LearnerMistake } from "../diagnosis/mistakes.ts";
import { Crossing, type Evaluate } from "../judge/border.ts";
import type { Looks } from "../trace/world-recording.ts";
import { type Probes, probeHook } from "../variables/sites.ts";
import { Watcher } from "../variables/watcher.ts";
import { missingGlobals, type Refuse, refusalText, type Substitutes } from "./missing-globals.ts";
import { createPlaceFinder, noteThrow, type PlaceFinder, placeOfError, scriptName, throwHook } from "./places.ts";
import { printed } from "./printed.ts";

/** The script compiled from the learner's file. */
export type Bundle = {
  readonly code: string;
  /** The source map, as JSON. */
  readonly map: string;
  /** Present if `withProbes` has made the code. */
  readonly probes?: Probes;
};

/** A mistake that prevents the code from running. */
export type Mistake = {
  readonly problem: string;
  /** Example: `tell.ts:12`. */
  readonly place: string | null;
  /** Lines to show as they are, such as a program's last ones on standard error. */
  readonly output?: readonly string[];
  /** The file imports another one, so only a terminal can compile it. */
  readonly needsOtherFiles?: true;
};

/** The mistake of a file with nothing but white space. */
export function emptyFile(file: string): Mistake {
  return { problem: `${file} is empty. Did your editor save it?`, place: null };
}

/** The learner's code. */
export type Learner = {
  readonly bundle: Bundle;
  /** Runs the script again, as a new process would, and returns its exports. Instances share no variable. */
  instantiate(): Readonly<Record<string, unknown>>;
  /**
   * The learner's line that is running, or that threw `error`, such as `tell.ts:12`; `null` if there is none. About a
   * thousand times slower than a plain call, so it is used only in runs that are shown.
   */
  lineOf(error?: unknown): string | null;
  /** The line at which the last of these pieces of the script begins. Each is searched from the one before it on. */
  lineOfCode(...pieces: readonly string[]): string | null;
  /** The line at which the function begins that a check has called last. It stands in for the line of a wrong result. */
  lineOfLastCall(): string | null;
  /** Why the check was stopped, if it has taken too long. Its result then means nothing. */
  timeout(): Mistake | null;
  /** Present if the script has probes. */
  readonly watcher: Watcher | undefined;
  readonly journal: Journal;
  /** Calls `run`, and returns where the code has read fields that it was never given. */
  findAbsentFields(run: () => void): readonly Reading[];
  /** A check adds what it offers in place of the missing globals, before it calls the code. */
  readonly substitutes: Substitutes;
  /** What `Math.random` returns. `null`: the code must not use it. */
  random: (() => number) | null;
  /** The source of `crypto`. It goes on from run to run, unless a check replaces it. */
  entropy: Random;
  /** Present only in a run that is traced for the page: the line that last sent each message. */
  readonly tracedLines?: Map<string, string | null>;
  /** In such a run, and in a diagnosis: how the check shows nodes, clients and messages. */
  looks?: Looks | undefined;
};

export { LearnerMistake };

/** The problem of a run in which a node has thrown `error`. */
export function stopText(node: string, error: unknown): string {
  return `${node} stopped with an error: ${errorText(error)}`;
}

/** The problem and the last sentence of a run in which `step` has thrown `error`. */
export function stopOf(
  learner: Learner,
  error: unknown,
  { node, describe }: Step = learner.journal.step,
): { readonly problem: string; readonly sentence: { readonly text: string; readonly place: string | null } } {
  return {
    problem: stopText(node, error),
    sentence: { text: `${node} ${describe()}, and stops.`, place: learner.lineOf(error ?? null) },
  };
}

/** Anything that code can throw, as text of bounded length. Of the names of errors, the plain `Error` is left out. */
export function errorText(error: unknown): string {
  const text = printed([error instanceof LearnerMistake || error instanceof Misuse ? error.message : error]);
  // WebKit quotes the whole call, with the code that Adrift has inserted into it.
  return text.replace(/^Error: (?=.)/, "").replace(/ is not a function\. \(In '.*/s, " is not a function");
}

const tooSlow =
  `The program was stopped, because one check took more than ${checkSecondsMax} s. ` +
  "Does a function run far more often than it must, for example from a very short timer?";

/** Indirect eval, which sees only globals. */
// biome-ignore lint/security/noGlobalEval: running the learner's text is the purpose, in a process or worker of its own.
let createRealm = (): Evaluate => eval;

/** From now on, each script runs with what `create` returns: a realm of its own, except in a browser. */
export function useRealms(create: () => Evaluate): void {
  createRealm = create;
}

/** Loads a script, which has the name `url` in stack traces and debuggers. Throws what the script throws. */
export function loadLearner(bundle: Bundle, url = scriptName): Learner {
  const { code, map, probes } = bundle;
  const evaluate = createRealm();
  const journal = new Journal();
  const limits = new Limits(() => journal.history !== null);
  const toLearner = Crossing.toLearner(evaluate, limits);
  const watcher = probes && new Watcher(probes, () => journal.isMuted);
  toLearner.onCopy = watcher && ((copy, original) => watcher.reader.noteGiven(copy, original));
  const print = (...values: readonly unknown[]) => journal.print(() => printed(toLearner.back.carry(values)));
  const refuse: Refuse = (name, need) => {
    throw new Error(refusalText(name, substitutes[need]));
  };
  const substitutes: Substitutes = {};
  const random = () => learner.random?.() ?? refuse("Math.random", "random");
  const globals = {
    ...missingGlobals(evaluate("({ Date, Function })"), refuse),
    ...(watcher && { [probeHook]: () => watcher.load(), Proxy: watcher.reader.watchedProxy(evaluate("Proxy")) }),
    [throwHook]: noteThrow,
    [loopGuard.name]: toLearner.carry((loop: number, iterations: number) => limits.onLoop(loop, iterations)),
    // A browser refuses to run these on an instance's own `globalThis`.
    ...evaluate("({ atob: atob.bind(), btoa: btoa.bind(), structuredClone: structuredClone.bind() })"),
    crypto: cryptoOf((limit) => learner.entropy.between(0, limit)),
    Math: Object.create(evaluate("Math"), { random: { value: random } }),
    console: {
      ...Object.fromEntries(Object.keys(console).map((name) => [name, print])),
      assert: (holds: unknown, ...values: readonly unknown[]) =>
        holds ? undefined : print("Assertion failed", ...values),
    },
  };
  const sharedGlobal = Object.setPrototypeOf({ ...globals }, evaluate("globalThis"));
  // Nested functions let the script redeclare these names. The first line of a bundle has no learner's code.
  // Without strict mode, an undeclared variable would be a global that all instances share.
  const scriptWith = evaluate(
    `(function (${Object.keys(globals)}) { return (globalThis, global = globalThis, self = globalThis) => function (module, exports, require) {"use strict";${code}\n}; })\n//# sourceURL=${url}`,
  )(...Object.values(globals));
  const findPlace = createPlaceFinder(map);
  const placeAt: PlaceFinder = (line, column) => findPlace(line, probes?.plainColumn(line, column) ?? column);
  const run = () => {
    const module = { exports: {} };
    scriptWith(Object.create(sharedGlobal))(module, module.exports, importPackage);
    return module.exports;
  };
  const placeOfOffset = (offset: number) => {
    const lines = code.slice(0, offset + 1).split("\n");
    return offset < 0 ? null : placeAt(lines.length, lines.at(-1)?.length ?? 1);
  };
  const lineOfFunction = (called: CallableFunction) => learner.lineOfCode(Function.prototype.toString.call(called));
  const learner: Learner = {
    bundle,
    instantiate: toLearner.back.carry(run),
    lineOfCode: (...pieces) =>
      placeOfOffset(pieces.reduce((from, piece) => (from < 0 ? from : code.indexOf(piece, from)), 0)),
    lineOfLastCall: () => limits.lastCalled && lineOfFunction(limits.lastCalled),
    timeout: () => limits.calledAtTimeout && { problem: tooSlow, place: lineOfFunction(limits.calledAtTimeout) },
    watcher,
    journal,
    findAbsentFields(watched) {
      const fields = new AbsentFields(code, journal, () => learner.lineOf());
      toLearner.watchFields(fields, watched);
      return fields.readings;
    },
    substitutes,
    random: null,
    entropy: createRandom("crypto"),
    lineOf(error) {
      if (error !== undefined) return placeOfError(error, placeAt);
      return limits.mayFindLine() ? placeOfError(new Error("here"), placeAt) : null;
    },
  };
  learner.instantiate();
  return learner;
}

/** Copies a value as the network or disk would, so that the learner's machines and nodes share no memory. */
export function copyFromLearner(value: unknown, name: string): Json {
  try {
    return copyOf(value, name);
  } catch (error) {
    throw new LearnerMistake(messageOf(error));
  }
}

/** A function that the learner exports, from a new instance of the script. Call this at each start of a node. */
export function functionOf<Expected>(learner: Learner, name: string): Expected {
  const given = learner.instantiate()[name];
  if (typeof given === "function") return given as Expected;
  const beginning = name === "default" ? "export default function" : `export function ${name}`;
  throw new LearnerMistake(`A function is missing in the file. It begins with "${beginning}".`);
}

/** Checks that what the learner's function `name` has returned has these functions. */
export function withFunctions<Returned>(returned: Returned, needed: readonly string[], name = "default"): Returned {
  const missing = needed.find((each) => typeof Object(returned)[each] !== "function");
  if (missing === undefined) return returned;
  const owner = name === "default" ? "your function" : `"${name}"`;
  throw new LearnerMistake(`The function "${missing}" is missing in what ${owner} returns.`);
}

function cryptoOf(drawBelow: (limit: number) => number) {
  const digitFor = (letter: string) => (letter === "x" ? drawBelow(16) : 8 + drawBelow(4)).toString(16);
  return {
    randomUUID: () => "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replaceAll(/[xy]/g, digitFor),
    getRandomValues(array: Uint8Array<ArrayBuffer>) {
      // The real function refuses wrong arguments.
      const { buffer, byteOffset, byteLength } = crypto.getRandomValues(array);
      new Uint8Array(buffer, byteOffset).set(Array.from({ length: byteLength }, () => drawBelow(256)));
      return array;
    },
  };
}

function importPackage(name: string): unknown {
  if (name === "adrift-raft/node") return { ...nodeInterface };
  throw new Error(
    `"${name}" cannot be imported: this program runs in the simulator, which has no files and no network.`,
  );
}
