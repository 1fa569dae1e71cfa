/** A user's modules after compilation: plain data, which a node's process and a board can run without esbuild. */

/** The name under which programs import Adrift. */
export const ownPackage = "adrift-raft/node";

/** The file descriptor to which an exported function's process writes its messages. Standard output is the program's own. */
export const messageDescriptor = 3;

/** The file beside the launcher that has the `CompiledProject`. */
export const projectFile = "project.json";

/** All paths are relative to the working directory, with `/`, so that they also hold for a copy on a board. */
export type CompiledProject = {
  readonly entry: string;
  /** The user's own files, by path. Installed packages are not compiled. */
  readonly modules: { readonly [path: string]: CompiledModule };
  /** Whether it may give a package the path of its own files, for that to import them. */
  readonly mayLendFiles: boolean;
};

/** One of the user's files. */
export type CompiledModule = {
  /** CommonJS that exports a `ModuleFactory`, with an inline source map. */
  readonly code: string;
  readonly isEsm: boolean;
  /** Of an ES module. Those that it exports from a package with `*` are missing. */
  readonly exportNames: readonly string[];
  readonly hasTopLevelAwait: boolean;
  /** Whether a default import gets all exports of CommonJS, as in Node, even if those have `__esModule`. */
  readonly hasNodeInterop: boolean;
  /** The files to which its literal specifiers lead. A package may have different ones for `import` and `require`. */
  readonly targets: { readonly [kind in RequestKind]: { readonly [specifier: string]: string } };
};

/** How one module asks for another. */
export type RequestKind = "import" | "require";

/**
 * A module's code as a generator. It yields the specifier of each static import, and continues with that module's exports.
 * So the same code can load synchronously for `require`, and wait for its imports otherwise.
 */
export type ModuleBody = Generator<string, void, object> | AsyncGenerator<string, void, object>;

/** Prepares one run of a module's code. */
export type ModuleFactory = (
  module: { exports: unknown },
  exports: unknown,
  filename: string,
  dirname: string,
  scope: ModuleScope,
) => () => ModuleBody;

/** What compiled code has in the place of `import.meta`, `import()` and `require`. */
export type ModuleScope = {
  readonly meta: object;
  import(specifier: unknown): Promise<object>;
  readonly require: NodeJS.Require;
};
