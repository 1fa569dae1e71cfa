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

/** @param realDate That of the code's realm. It stays available, except to read the clock. */
export function missingGlobals(realDate: DateConstructor, refuse: Refuse) {
  // Not an arrow function, so that `new` throws the same error.
  const missing = (name: string, need: Need) =>
    function stub() {
      refuse(name, need);
    };
  const now = missing("Date.now", "clock");
  return {
    setTimeout: missing("setTimeout", "timer"),
    setInterval: missing("setInterval", "timer"),
    setImmediate: missing("setImmediate", "timer"),
    queueMicrotask: missing("queueMicrotask", "later"),
    fetch: missing("fetch", "network"),
    // The terminal's realm lacks these two, so code with them must not pass in a browser.
    AbortController: missing("AbortController", "cancel"),
    EventTarget: function stub() {
      throw new Error("EventTarget is not available in the simulator. Keep the listeners in a list, and call them.");
    },
    Date: new Proxy(realDate, {
      apply: missing("Date()", "clock"),
      construct: (target, given, kind) =>
        given.length === 0 ? refuse("new Date() without a time", "clock") : Reflect.construct(target, given, kind),
      get: (target, name) => (name === "now" ? now : Reflect.get(target, name)),
    }),
    performance: { now: missing("performance.now", "clock") },
  };
}
