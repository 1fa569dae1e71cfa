/** Notices when a program in this process starts asynchronous work, which its turns would miss. */

import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { promiseHooks } from "node:v8";

/** What `console.log` creates. */
const ofOutput = new Set(["WRITEWRAP", "PIPEWRAP", "TTYWRAP", "SIGNALWRAP"]);
const ticksOfOutput = new Set(["afterWriteTick", "doEmitWarning"]);
/** What an import creates only if the package's own code does. */
const ofPackages = new Set(["Timeout", "Immediate", "FSREQCALLBACK", "WORKER"]);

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
  readonly #activity = new AsyncLocalStorage<"importing" | "running" | undefined>();
  readonly #hook = createHook({
    init: (_id, type, _trigger, resource) => type !== "PROMISE" && this.#note(type, resource),
  }).enable();
  /** A promise counts once it has a callback or a result. Some synchronous packages, such as Yjs, create ones that never do. */
  readonly #stopPromiseHook = promiseHooks.createHook({
    init: (promise, parent) => parent !== undefined && this.#note("PROMISE", promise),
    settled: (promise) => this.#note("PROMISE", promise),
  });

  /** Calls the program's code. */
  run<Result>(code: () => Result): Result {
    return this.#activity.run("running", code);
  }

  /** Imports a package of the program. */
  import(load: () => Promise<object>): Promise<object> {
    return this.#activity.run("importing", load);
  }

  /** Whether the running code is the program's, or work that the program has started. */
  get isInProgram(): boolean {
    return this.#activity.getStore() !== undefined;
  }

  /** Whether the program has started asynchronous work so far. That work is abandoned. */
  check(): boolean {
    if (this.#created.length === 0) return this.#isAsync;
    for (const [type, resource] of this.#created.splice(0)) {
      if (!callsBack(type, resource)) continue;
      this.#isAsync = true;
      this.#activity.run(undefined, () => abandon(type, resource));
    }
    return this.#isAsync;
  }

  /** Ends the watch, unless abandoned work may still start more. */
  stop(): void {
    if (this.check()) return;
    this.#hook.disable();
    this.#stopPromiseHook();
    this.#activity.disable();
  }

  #note(type: string, resource: object): void {
    const activity = this.#activity.getStore();
    if (activity === undefined || (activity === "importing" && !ofPackages.has(type))) return;
    const isFirst = this.#created.push([type, resource]) === 1;
    if (isFirst) this.#activity.run(undefined, () => queueMicrotask(() => this.check()));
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
  const ignore = () => undefined;
  if (resource instanceof Promise) resource.catch(ignore);
  else if (type === "Timeout") clearTimeout(resource as NodeJS.Timeout);
  else if (type === "Immediate") clearImmediate(resource as NodeJS.Immediate);
  else if (type === "FSREQCALLBACK") Object.assign(resource, { oncomplete: ignore, ondone: ignore });
  else resource.unref?.();
}
