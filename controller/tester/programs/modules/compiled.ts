/** What Node needs to load a user's modules: plain data, so that a node's process and a board need no compiler. */

/** The name under which programs import Adrift. */
export const ownPackage = "adrift-raft/node";

/** The file descriptor to which an exported function's process writes its messages. Standard output is the program's own. */
export const messageDescriptor = 3;

/** The file beside the launcher that has the `CompiledProject`. */
export const projectFile = "project.json";

/** All paths are relative to the working directory, with `/`, so that they also hold for a copy of the project. */
export type CompiledProject = {
  readonly entry: string;
  /** The user's own files, by path. Empty if Node can load all of them without hooks. */
  readonly modules: { readonly [path: string]: CompiledModule };
};

/** One of the user's files. */
export type CompiledModule = {
  readonly format: ModuleFormat;
  /** What Node runs in the place of the file; `null` if it reads the file itself. */
  readonly code: string | null;
  /** Whether `targets` take precedence over Node's own resolution, as `paths` in `tsconfig.json` do. */
  readonly isTypeScript: boolean;
  /** The files behind those literal specifiers that Node may not resolve. */
  readonly targets: { readonly [kind in RequestKind]: { readonly [specifier: string]: string } };
};

/** Node's names for the two kinds of modules. */
export type ModuleFormat = "module" | "commonjs";

/** How one module asks for another. */
export type RequestKind = "import" | "require";

/** Whether a specifier is an absolute path or a file's URL. */
export function isAbsoluteSpecifier(specifier: string): boolean {
  return /^(?:\/|file:|[a-z]:[\\/])/i.test(specifier);
}
