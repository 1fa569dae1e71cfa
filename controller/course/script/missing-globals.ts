/** Stubs for the globals that would keep a run from repeating, or would never fire in virtual time. */

type Need = "clock" | "random" | "timer" | "later" | "network" | "cancel";

/** What the code can use instead in its lab, as sentences. */
export type Substitutes = { [Each in Need]?: string };

/** Throws the error for a global. */
export type Refuse = (name: string, need: Need) => never;

/** Those of all labs in which the code gets a node. */
export const substitutesOfNode: Substitutes = {
  clock: "Use nowMs of the node.",
  random: "Use random() of the node.",
  timer: "Use after(ms, then) of the node.",
  later: "A node acts when a message arrives or a timer of after(ms, then) ends.",
  network: "Use send(to, message) of the node.",
  cancel: "Use a variable, or cancel() of the timer that after(ms, then) returns.",
};

/** The message for code that has used the global `name`. */
export function refusalText(name: string, substitute = "Use only what your function is given."): string {
  return `${name} is not available in the simulator, whose runs must repeat exactly. ${substitute}`;
}

/** @param real Those of the code's realm. They stay available, except to read the clock and to compile a string. */
export function missingGlobals(real: Pick<typeof globalThis, "Date" | "Function">, refuse: Refuse) {
  // Not an arrow function, so that `new` throws the same error.
  const missing = (name: string, need: Need) =>
    function stub() {
      refuse(name, need);
    };
  const now = missing("Date.now", "clock");
  const compile = (): never => {
    throw new Error("A lab cannot run a string as code, as `eval` and `Function` do.");
  };
  return {
    eval: compile,
    Function: new Proxy(real.Function, { apply: compile, construct: compile }),
    setTimeout: missing("setTimeout", "timer"),
    setInterval: missing("setInterval", "timer"),
    setImmediate: missing("setImmediate", "timer"),
    queueMicrotask: missing("queueMicrotask", "later"),
    fetch: missing("fetch", "network"),
    AbortController: missing("AbortController", "cancel"),
    EventTarget: function stub() {
      throw new Error("EventTarget is not available in the simulator. Keep the listeners in a list, and call them.");
    },
    Date: new Proxy(real.Date, {
      apply: missing("Date()", "clock"),
      construct: (target, given, kind) =>
        given.length === 0 ? refuse("new Date() without a time", "clock") : Reflect.construct(target, given, kind),
      get: (target, name) => (name === "now" ? now : Reflect.get(target, name)),
    }),
    performance: { now: missing("performance.now", "clock") },
  };
}
