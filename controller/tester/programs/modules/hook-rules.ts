/** What the hooks add to Node's loader. */

import { readFileSync, realpathSync } from "node:fs";
import type { LoadHookContext, ResolveHookContext } from "node:module";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  type CompiledModule,
  type CompiledProject,
  isAbsoluteSpecifier,
  type ModuleFormat,
  ownPackage,
  type RequestKind,
} from "./compiled.ts";

/** What the hooks of one project start from. */
type HookSetup = {
  readonly modules: CompiledProject["modules"];
  /** The folder to which its paths are relative. */
  readonly folder: string;
  /** The names that `ownPackage` exports. */
  readonly ownNames: readonly string[];
};

/** A request while the program runs. `parent` is the path of the module that asks, if that is a file. */
type LiveRequest = { readonly specifier: string; readonly kind: RequestKind; readonly parent: string | null };

/** A result of the hook `load`. */
type Loaded = { readonly format: ModuleFormat; readonly source: string; readonly shortCircuit: true };

const endings = ["", ".tsx", ".ts", ".jsx", ".js"].flatMap((ending) => [ending, `/index${ending}`]);

/** The rules for one project. */
export class HookRules {
  /** Where `require.cache` has `ownPackage`. There is no such file. */
  readonly ownPath: string;
  readonly #setup: HookSetup;
  /** By the path under which Node loads them, which has no links. */
  readonly #modules: ReadonlyMap<string, CompiledModule>;

  constructor(setup: HookSetup) {
    this.#setup = setup;
    this.ownPath = join(setup.folder, "node_modules", `${ownPackage}.cjs`);
    this.#modules = new Map(Object.entries(setup.modules).map(([path, module]) => [this.#locate(path), module]));
  }

  /** `undefined` unless the path is that of one of the user's modules. */
  #moduleAt(path: string | null): CompiledModule | undefined {
    return path === null ? undefined : this.#modules.get(path);
  }

  /** The path for a request that Node is not asked about; otherwise `null`. */
  resolveFirst(request: LiveRequest): string | null {
    if (request.specifier === ownPackage) return this.ownPath;
    const isOurs = this.#moduleAt(request.parent)?.isTypeScript || isAbsoluteSpecifier(request.specifier);
    return isOurs ? this.#targetOf(request) : null;
  }

  /** The path for a request that Node has failed to resolve. @throws `error` if there is none */
  resolveAfter(error: unknown, request: LiveRequest): string {
    const path = pathIn(request);
    const guesses =
      path === null ? [] : [...endings.map((end) => resolve(path + end)), path.replace(/js(x?)$/, "ts$1")];
    const found = this.#targetOf(request) ?? guesses.map(withoutLinks).find((guess) => this.#modules.has(guess));
    if (found === undefined) throw error;
    return found;
  }

  /** What Node runs for a file; `null` if it reads the file itself. */
  load(path: string | null, context: LoadHookContext): Loaded | null {
    if (path === this.ownPath) return exportsOfRequired(path, ownPackage, this.#setup.ownNames);
    if (path?.endsWith(".json") && kindOf(context) === "import" && context.importAttributes?.type === undefined) {
      const value: unknown = JSON.parse(readFileSync(path, "utf8").replace(/^\uFEFF/, ""));
      return exportsOfRequired(path, path, Array.isArray(value) ? [] : Object.keys(Object(value)));
    }
    const { format, code = null } = this.#moduleAt(path) ?? {};
    return format === undefined || code === null ? null : { format, source: code, shortCircuit: true };
  }

  #targetOf({ specifier, kind, parent }: LiveRequest): string | null {
    const targets = this.#moduleAt(parent)?.targets[kind] ?? {};
    const target = Object.hasOwn(targets, specifier) ? targets[specifier] : undefined;
    return target === undefined ? null : this.#locate(target);
  }

  #locate(relativePath: string): string {
    return withoutLinks(resolve(this.#setup.folder, relativePath));
  }
}

/** An ES module at `path` that exports what `require` returns for a specifier, both as a whole and by these names. */
function exportsOfRequired(path: string, specifier: string, names: readonly string[]): Loaded {
  const fields = names.filter((name) => name !== "default");
  const lines = [
    'import { createRequire } from "node:module";',
    `const all = createRequire(${JSON.stringify(path)})(${JSON.stringify(specifier)});`,
    ...fields
      .map((name) => JSON.stringify(name))
      .map((name, at) => `const field${at} = all[${name}]; export { field${at} as ${name} };`),
    "export default all;",
  ];
  return { format: "module", source: lines.join("\n"), shortCircuit: true };
}

/** The request behind a call of the hook `resolve`. */
export function requestOf(specifier: string, context: ResolveHookContext): LiveRequest {
  return { specifier, kind: kindOf(context), parent: pathOf(context.parentURL) };
}

/** A result of the hook `resolve`. */
export function resolvedTo(path: string): { readonly url: string; readonly shortCircuit: true } {
  return { url: pathToFileURL(path).href, shortCircuit: true };
}

/** `null` unless the URL is that of a file. */
export function pathOf(url: string | undefined): string | null {
  return url?.startsWith("file:") ? fileURLToPath(url) : null;
}

function kindOf({ conditions }: LoadHookContext | ResolveHookContext): RequestKind {
  return [...conditions].includes("require") ? "require" : "import";
}

/** The path that a specifier spells out; `null` for the name of a package. */
function pathIn({ specifier, kind, parent }: LiveRequest): string | null {
  if (isAbsolute(specifier)) return specifier;
  if (parent === null || !/^\.\.?(?:[\\/]|$)/.test(specifier)) return pathOf(specifier);
  return kind === "import"
    ? pathOf(new URL(specifier, pathToFileURL(parent)).href)
    : resolve(dirname(parent), specifier);
}

function withoutLinks(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    // A board gets only the files that the program may need.
    return path;
  }
}
