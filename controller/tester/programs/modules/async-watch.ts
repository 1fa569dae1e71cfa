/** Notices when a program in this process starts asynchronous work, which its turns would miss. */

import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { promiseHooks } from "node:v8";

/** What `console.log` creates. */
const ofOutput = new Set(["WRITEWRAP", "PIPEWRAP", "TTYWRAP", "SIGNALWRAP"]);
const ticksOfOutput = new Set(["afterWriteTick", "doEmitWarning"]);

/** The fields of Node's resources that matter here. Which of them exist depends on the type. */
type Resource = {
  readonly callback?: { readonly name: string };
  readonly ondone?: unknown;
  readonly cb?: unknown;
  unref?(): void;
};

/** The watch of one program. */
export class AsyncWatch {
  /** Never reset. */
  #isAsync = false;
  /** What the program has created since the last check. Node fills in a resource only after it has called the hook. */
  readonly #created: (readonly [type: string, resource: Resource])[] = [];
  readonly #isInProgram = new AsyncLocalStorage<boolean>();
  readonly #hook = createHook({
    init: (_id, type, _trigger, resource) => type !== "PROMISE" && this.#note(type, resource),
  }).enable();
  /** A promise counts once it has a callback or a result. */
  readonly #stopPromiseHook = promiseHooks.createHook({
    init: (promise, parent) => parent !== undefined && this.#note("PROMISE", promise),
    settled: (promise) => this.#note("PROMISE", promise),
  });

  /** Calls the program's code. */
  run<Result>(code: () => Result): Result {
    return this.#isInProgram.run(true, code);
  }

  /** Whether the running code is the program's, or work that the program has started. */
  get isInProgram(): boolean {
    return this.#isInProgram.getStore() === true;
  }

  /** Whether the program has started asynchronous work so far. That work is abandoned. */
  check(): boolean {
    if (this.#created.length === 0) return this.#isAsync;
    for (const [type, resource] of this.#created.splice(0)) {
      if (!callsBack(type, resource)) continue;
      this.#isAsync = true;
      this.#isInProgram.run(false, () => abandon(type, resource));
    }
    return this.#isAsync;
  }

  /** Ends the watch, unless abandoned work may still start more. */
  stop(): void {
    if (this.check()) return;
    this.#hook.disable();
    this.#stopPromiseHook();
    this.#isInProgram.disable();
  }

  #note(type: string, resource: object): void {
    if (!this.isInProgram) return;
    const isFirst = this.#created.push([type, resource]) === 1;
    if (isFirst) this.#isInProgram.run(false, () => queueMicrotask(() => this.check()));
  }
}

/** The synchronous functions of `crypto` and `zlib` also create resources, but give them no callback. */
function callsBack(type: string, { callback, ondone, cb }: Resource): boolean {
  if (type === "TickObject") return !ticksOfOutput.has(callback?.name ?? "");
  if (type === "ZLIB") return typeof cb === "function";
  return type.endsWith("REQUEST") ? typeof ondone === "function" : !ofOutput.has(type);
}

/** Keeps the work from ending this process with an error, and from keeping it alive. */
function abandon(type: string, resource: Resource): void {
  if (resource instanceof Promise) resource.catch(() => undefined);
  else if (type === "Timeout") clearTimeout(resource as NodeJS.Timeout);
  else if (type === "Immediate") clearImmediate(resource as NodeJS.Immediate);
  else resource.unref?.();
}
