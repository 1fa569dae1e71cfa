/** Keeps a model file's `console` from this command's output, and its `process.exit` from this command's exit status. */

import { AsyncLocalStorage } from "node:async_hooks";
import { Console } from "node:console";
import { Writable } from "node:stream";

/** Calls a model's code. What that code starts, such as a timer, stays confined. */
export type Confined = <Result>(work: () => Result) => Result;

/** Has the model's console while its code runs. */
const running = new AsyncLocalStorage<Console | undefined>();
/** Never reset: a model's code may run at any later time. */
let areReplaced = false;

/** @param print Gets the text of each call of `console`. */
export function confineModel(print: (text: string) => void): Confined {
  if (!areReplaced) replaceGlobals();
  areReplaced = true;
  const output = new Writable({
    decodeStrings: false,
    write(text: string, _encoding, done) {
      print(text);
      done();
    },
  });
  const modelConsole = new Console(output);
  return (work) => running.run(modelConsole, work);
}

function replaceGlobals(): void {
  const { exit } = process;
  let ownConsole = globalThis.console;
  Object.defineProperty(globalThis, "console", {
    get: () => running.getStore() ?? ownConsole,
    set: (replacement: Console) => {
      ownConsole = replacement;
    },
  });
  process.exit = (...status) => {
    if (running.getStore() !== undefined) throw new Error("A model file must not call process.exit.");
    return exit(...status);
  };
  // The handler of an uncaught error runs in the context of the code that threw it, and must be able to exit.
  process.on("uncaughtExceptionMonitor", () => running.enterWith(undefined));
}
