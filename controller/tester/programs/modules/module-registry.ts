/**
 * Runs a user's compiled modules under their own paths, so that each finds its files and packages as under plain Node.
 *
 * Node's own loader cannot do this job. It runs a module only once in a process, but each node in Adrift's process needs its own
 * variables. And before Node 22.15, loading TypeScript takes a further thread, which doubles the cost of a node's start.
 * Installed packages are left to Node.
 */

import { readFileSync, realpathSync } from "node:fs";
import Module, { createRequire, isBuiltin } from "node:module";
import { dirname, isAbsolute, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  type CompiledModule,
  type CompiledProject,
  type ModuleBody,
  type ModuleFactory,
  type ModuleScope,
  ownPackage,
  type RequestKind,
} from "./compiled.ts";

/** What the modules get from the process that runs them. */
export type ModuleHost = {
  /** The exports of `ownPackage`. They are the host's own, so that it recognizes their errors. */
  readonly ownExports: object;
  /** Further fields of each `ModuleScope`. */
  readonly globals?: object;
  /** Wraps each call of Node's `import()`. */
  readonly aroundImport?: (load: () => Promise<object>) => Promise<object>;
};

/** One run of a module, and its `module` object. */
type Instance = {
  exports: unknown;
  /** Settles when an asynchronous load has ended; `null` if `require` has loaded the module. */
  loading: Promise<void> | null;
  /** The module whose load it awaits at the moment. */
  awaited: Instance | null;
};

const endings = ["", ".tsx", ".ts", ".jsx", ".js"].flatMap((ending) => [ending, `/index${ending}`]);

/** The code of a project, which all its registries share. */
export class ProjectCode {
  readonly entry: string;
  readonly host: ModuleHost;
  /** The namespaces of the packages that Node has imported, by path. */
  readonly packages = new Map<string, object>();
  /** By absolute path. */
  readonly modules: ReadonlyMap<string, CompiledModule>;
  readonly #folder: string;
  /** Node keeps a source map only as long as its `Module`. */
  readonly #loaded = new Map<string, Module>();

  /** @param folder The working directory, without links. */
  constructor({ entry, modules }: CompiledProject, folder: string, host: ModuleHost) {
    this.entry = resolve(folder, entry);
    this.host = host;
    this.#folder = folder;
    this.modules = new Map(Object.entries(modules).map(([path, module]) => [resolve(folder, path), module]));
    process.setSourceMapsEnabled(true);
  }

  /** `undefined` unless the path is that of a compiled module. */
  moduleAt(path: string): CompiledModule | undefined {
    return this.modules.get(path);
  }

  factoryOf(path: string, { code }: CompiledModule): ModuleFactory {
    const module = this.#loaded.get(path) ?? evaluate(code, path);
    this.#loaded.set(path, module);
    return module.exports;
  }

  /** The path of a file, or the unchanged specifier if it is for Node to resolve. */
  locate(specifier: string, kind: RequestKind, parent: string): string {
    if (specifier === ownPackage || isBuiltin(specifier)) return specifier;
    const targets = this.modules.get(parent)?.targets[kind] ?? {};
    if (Object.hasOwn(targets, specifier)) return resolve(this.#folder, targets[specifier] ?? "");
    const path = pathIn(specifier, kind, parent);
    const guesses =
      path === null ? [] : [...endings.map((end) => resolve(path + end)), path.replace(/js(x?)$/, "ts$1")];
    const found = guesses.find((guess) => this.modules.has(guess)) ?? resolveQuietly(path ?? specifier, parent);
    const isForRegistry = found !== null && (this.modules.has(found) || found.endsWith(".json"));
    return isForRegistry ? found : specifier;
  }

  /** Imports a package, or a file that was not compiled. */
  async importNatively(target: string, parent: string): Promise<object> {
    const load = evaluate("module.exports = (specifier) => import(specifier);", `${parent}.import`).exports;
    const specifier = isAbsolute(target) ? pathToFileURL(target).href : target;
    const namespace = await (this.host.aroundImport?.(() => load(specifier)) ?? load(specifier));
    if (isAbsolute(target)) this.packages.set(target, namespace);
    return namespace;
  }
}

/** One instance of each of a project's modules. */
export class ModuleRegistry {
  readonly #code: ProjectCode;
  /** By path. This is also `require.cache`, from which a program may delete. */
  readonly #instances: Record<string, Instance> = Object.create(null);

  constructor(code: ProjectCode) {
    this.#code = code;
  }

  /** Loads a compiled module, and returns its `module.exports`. Throws if it has to wait. */
  require(path: string): unknown {
    const known = this.#instances[path];
    if (known !== undefined) return known.exports;
    const compiled = this.#code.moduleAt(path);
    if (compiled?.hasTopLevelAwait) throw new Error(`${path} has a top-level await, so require() cannot load it.`);
    const instance = this.#add(path);
    try {
      if (compiled === undefined) instance.exports = JSON.parse(readFileSync(path, "utf8").replace(/^\uFEFF/, ""));
      else this.#runAtOnce(path, this.#begin(path, compiled, instance) as Generator<string, void, object>);
    } catch (error) {
      delete this.#instances[path];
      throw error;
    }
    return instance.exports;
  }

  /** Loads a module as `import()` in the file `parent` would, and returns its namespace. */
  async import(specifier: string, parent: string, importer?: Instance): Promise<object> {
    const target = this.#code.locate(specifier, "import", parent);
    const compiled = this.#code.moduleAt(target);
    const isForNode = compiled === undefined && target !== ownPackage && !isBuiltin(target) && !isJson(target);
    if (isForNode) return view(await this.#code.importNatively(target, parent));
    if (compiled !== undefined) await this.#load(target, compiled, importer);
    return this.#importAtOnce(target, parent);
  }

  #add(path: string): Instance {
    const module = { id: path, filename: path, path: dirname(path), exports: {}, loading: null, awaited: null };
    this.#instances[path] = module;
    return module;
  }

  #runAtOnce(path: string, body: Generator<string, void, object>): void {
    for (let step = body.next(); !step.done; ) {
      step = body.next(this.#importAtOnce(this.#code.locate(step.value, "import", path), path));
    }
  }

  /** Waits until a module has run, unless it waits for its importer: in a cycle, that gets the unfinished exports. */
  async #load(path: string, compiled: CompiledModule, importer: Instance | undefined): Promise<void> {
    const isNew = this.#instances[path] === undefined;
    const instance = this.#instances[path] ?? this.#add(path);
    for (let link: Instance | null = instance; link !== null; link = link.awaited) if (link === importer) return;
    if (importer !== undefined) importer.awaited = instance;
    if (isNew) instance.loading = this.#run(path, this.#begin(path, compiled, instance), instance);
    try {
      await instance.loading;
    } finally {
      if (importer !== undefined) importer.awaited = null;
    }
  }

  async #run(path: string, body: ModuleBody, instance: Instance): Promise<void> {
    for (let step = await body.next(); !step.done; ) {
      step = await body.next(await this.import(step.value, path, instance));
    }
  }

  #importAtOnce(target: string, parent: string): object {
    const imported = this.#code.packages.get(target);
    if (imported !== undefined) return view(imported);
    const exports = Object(this.#requireTarget(target, parent));
    const isEsm = this.#code.moduleAt(target)?.isEsm && exports.__esModule;
    if (isEsm) return exports;
    const hasDefault = exports.__esModule && !this.#code.moduleAt(parent)?.hasNodeInterop;
    return hasDefault ? view(exports) : view(exports, { default: this.#requireTarget(target, parent) });
  }

  #requireTarget(target: string, parent: string): unknown {
    if (target === ownPackage) return this.#code.host.ownExports;
    if (target === "module" || target === "node:module") return this.#nodeModule();
    if (this.#code.moduleAt(target) !== undefined || isJson(target)) return this.require(target);
    return isBuiltin(target) ? process.getBuiltinModule(target) : createRequire(parent)(target);
  }

  /** `node:module`, with a `createRequire` that finds the modules of this registry. */
  #nodeModule(): typeof Module {
    const create = (base: string | URL) =>
      this.#requireFor(String(base).startsWith("file:") ? fileURLToPath(base) : String(base));
    return new Proxy(Module, { get: (all, name) => (name === "createRequire" ? create : Reflect.get(all, name)) });
  }

  #requireFor(parent: string): NodeJS.Require {
    const native = createRequire(parent);
    const locate = (specifier: string) => this.#code.locate(specifier, "require", parent);
    const resolveOwn = (specifier: string, options?: { paths?: string[] }) => {
      const target = options === undefined ? locate(specifier) : specifier;
      return this.#code.moduleAt(target) === undefined ? native.resolve(target, options) : target;
    };
    return Object.assign((specifier: string) => this.#requireTarget(locate(specifier), parent), native, {
      resolve: Object.assign(resolveOwn, native.resolve),
      cache: this.#instances,
    });
  }

  #begin(path: string, compiled: CompiledModule, instance: Instance): ModuleBody {
    const require = this.#requireFor(path);
    const url = pathToFileURL(path).href;
    const resolveUrl = (specifier: string): string => {
      if (/^(?:\.{0,2}\/|\w+:)/.test(specifier)) return new URL(specifier, url).href;
      if (isBuiltin(specifier)) return `node:${specifier}`;
      return pathToFileURL(require.resolve(this.#code.locate(specifier, "import", path))).href;
    };
    const scope: ModuleScope = {
      ...this.#code.host.globals,
      meta: { url, filename: path, dirname: dirname(path), main: false, resolve: resolveUrl },
      // As in Node, the module runs only after the caller has continued.
      import: (specifier) => Promise.resolve().then(() => this.import(String(specifier), path)),
      require,
    };
    const factory = this.#code.factoryOf(path, compiled);
    return factory(Object.assign(instance, { require }), instance.exports, path, dirname(path), scope)();
  }
}

/** Runs CommonJS under a path. Unlike `node:vm`, this registers the source map, and lets `import()` resolve from there. */
function evaluate(code: string, path: string): Module {
  const module = new Module(path);
  Reflect.apply(Reflect.get(module, "_compile"), module, [code, path]);
  return module;
}

/** A module's exports as compiled code expects those of an ES module. They stay live. */
function view(exports: object, additions: object = {}): object {
  const namespace = Object.create(null, { __esModule: { value: true } });
  for (const name of Object.getOwnPropertyNames(exports)) {
    if (name === "__esModule" || Object.hasOwn(additions, name)) continue;
    const enumerable = Object.prototype.propertyIsEnumerable.call(exports, name);
    Object.defineProperty(namespace, name, { get: () => Reflect.get(exports, name), enumerable });
  }
  return Object.defineProperties(namespace, Object.getOwnPropertyDescriptors(additions));
}

/** The path that a specifier spells out; `null` for the name of a package. */
function pathIn(specifier: string, kind: RequestKind, parent: string): string | null {
  const isRelative = /^\.\.?(?:[\\/]|$)/.test(specifier);
  const isUrl = kind === "import" && (isRelative || specifier.startsWith("file:"));
  if (isUrl) return fileURLToPath(new URL(specifier, pathToFileURL(parent)));
  return isRelative || isAbsolute(specifier) ? resolve(parent.replace(/[^\\/]*$/, ""), specifier) : null;
}

function resolveQuietly(specifier: string, parent: string): string | null {
  try {
    return realpathSync(createRequire(parent).resolve(specifier));
  } catch {
    // Node reports this when it tries to load the module.
    return null;
  }
}

function isJson(target: string): boolean {
  return isAbsolute(target) && target.endsWith(".json");
}
